/* SPDX-License-Identifier: MIT */
#include "consul/consul.h"
#include "os/nss.h"

int
main(int argc, char *argv[])
{
	nss_restrict_if_static();
	return consul_main(argc, argv);
}
