/* SPDX-License-Identifier: MIT */

/* Two processes read through one connection. Reports any result that is neither the
 * right value nor the error "forked". */
#include <rumor.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

static bool
reads_own_value(struct rumor *rumor, const char *key)
{
	void *value;
	size_t len;

	if (rumor_get(rumor, key, &value, &len, NULL) != RUMOR_OK)
		return strcmp(rumor_error_reason(rumor), "forked") == 0;

	bool is_right = strcmp(value, key) == 0;

	free(value);
	return is_right;
}

int
main(void)
{
	const struct rumor_write a = {.key = "a", .value = "a", .value_len = 1};
	const struct rumor_write b = {.key = "b", .value = "b", .value_len = 1};
	struct rumor *rumor;
	bool is_right = true;
	int status = 0;

	if (rumor_open(NULL, 0, &rumor) != RUMOR_OK ||
		rumor_set(rumor, &a, NULL) != RUMOR_OK ||
		rumor_set(rumor, &b, NULL) != RUMOR_OK)
		return 1;

	pid_t child = fork();

	for (int i = 0; i < 1000 && is_right; i++)
		is_right = reads_own_value(rumor, child == 0 ? "a" : "b");
	if (!is_right)
		printf("wrong result: %s\n", rumor_error_text(rumor));
	rumor_close(rumor);
	return child != 0 && (wait(&status) != child || status != 0);
}
