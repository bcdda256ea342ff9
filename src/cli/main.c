/* SPDX-License-Identifier: MIT */
#include "cli/cli.h"
#include "os/nss.h"

int
main(int argc, char **argv)
{
	nss_restrict_if_static();
	return cli_main(argc, argv);
}
