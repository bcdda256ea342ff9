/* SPDX-License-Identifier: MIT */

/*
 * Lists the methods of the daemon and their parameters, one a line, with tabs between
 * the fields:
 *
 *   method  METHOD  PERMISSION
 *   param   METHOD  NAME
 *   range   METHOD  NAME  MIN  MAX  SUMMARY
 */

#include <inttypes.h>
#include <stdio.h>

#include "control/call/access.h"
#include "control/methods/methods.h"
#include "control/rpc/params.h"

static void
print_method(const struct method *method)
{
	printf("method\t%s\t%s\n", method->name, access_name(method->access));
	for (const struct param *param = method->params; param->name != NULL; param++) {
		printf("param\t%s\t%s\n", method->name, param->name);
		if (param->type == PARAM_INTEGER)
			printf("range\t%s\t%s\t%" PRIu64 "\t%" PRIu64 "\t%s\n",
				method->name, param->name, param->min, param->max,
				param->summary);
	}
}

int
main(void)
{
	for (size_t i = 0; method_table[i].name != NULL; i++)
		print_method(&method_table[i]);
	return 0;
}
