/* SPDX-License-Identifier: MIT */
#include "web/web.h"
#include "os/nss.h"

int
main(int argc, char *argv[])
{
	nss_restrict_if_static();
	return web_main(argc, argv);
}
