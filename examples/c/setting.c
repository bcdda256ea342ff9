/* SPDX-License-Identifier: MIT
 *
 * Reads or writes a key that all hosts share: setting KEY [VALUE]
 * Build with: cc setting.c $(pkg-config --cflags --libs rumor)
 */
#include <rumor.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static enum rumor_result
print_setting(struct rumor *rumor, const char *key)
{
	void *value;
	size_t value_len;
	enum rumor_result result = rumor_get(rumor, key, &value, &value_len, NULL);

	if (result == RUMOR_OK) {
		puts(value);
		free(value);
	}
	return result;
}

static enum rumor_result
change_setting(struct rumor *rumor, const char *key, const char *value)
{
	struct rumor_write write = {
		.key = key,
		.value = value,
		.value_len = strlen(value),
	};

	return rumor_set(rumor, &write, NULL);
}

int
main(int argc, char **argv)
{
	struct rumor *rumor;
	enum rumor_result result;

	/* An empty value usually comes from a variable that is not set. */
	if (argc < 2 || argc > 3 || (argc == 3 && argv[2][0] == '\0')) {
		fprintf(stderr, "usage: setting KEY [NONEMPTY-VALUE]\n");
		return RUMOR_INVALID;
	}
	result = rumor_open(NULL, 0, &rumor);
	if (result != RUMOR_OK) {
		perror(rumor_socket_path(NULL));
		return (int)result;
	}
	result = argc == 2 ? print_setting(rumor, argv[1])
			   : change_setting(rumor, argv[1], argv[2]);
	if (result != RUMOR_OK)
		fprintf(stderr, "%s: %s\n", argv[1], rumor_error_text(rumor));
	rumor_close(rumor);
	return (int)result;
}
