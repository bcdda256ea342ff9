/* SPDX-License-Identifier: MIT */
#include "daemon/daemon.h"
#include "os/nss.h"

int
main(int argc, char *argv[])
{
	nss_restrict_if_static();
	return daemon_main(argc, argv);
}
