/* SPDX-License-Identifier: MIT */
#include "consul/consul.h"

int
main(int argc, char *argv[])
{
	return consul_main(argc, argv);
}
