/* SPDX-License-Identifier: MIT */

/* Connections, plain reads and writes, lists and raw calls. */
#include <errno.h>

#include "probe.h"

/* More than two pages of a list. */
#define LIST_KEY_COUNT 1100

static void
print_bytes(const char *name, const void *value, size_t value_len)
{
	printf("%s =", name);
	/* With the NUL that follows each value. */
	for (size_t i = 0; i <= value_len; i++)
		printf(" %02x", ((const unsigned char *)value)[i]);
	putchar('\n');
}

static void
print_key(struct rumor *rumor, const char *key)
{
	void *value;
	size_t value_len;
	enum rumor_result result = rumor_get(rumor, key, &value, &value_len, NULL);

	report("get", rumor, result);
	if (result == RUMOR_OK) {
		print_bytes(key, value, value_len);
		free(value);
	}
}

static void
set(struct rumor *rumor, const char *step, struct rumor_write write)
{
	report(step, rumor, rumor_set(rumor, &write, NULL));
}

static void
try_values(struct rumor *rumor)
{
	set(rumor, "text",
		(struct rumor_write){.key = "v/text", .value = "abc", .value_len = 3});
	set(rumor, "binary",
		(struct rumor_write){
			.key = "v/bin", .value = "\0\xff", .value_len = 2});
	set(rumor, "empty", (struct rumor_write){.key = "v/empty"});
	set(rumor, "TTL", (struct rumor_write){.key = "v/ttl", .ttl_ms = 3600000});
	set(rumor, "TTL too long",
		(struct rumor_write){.key = "v/x", .ttl_ms = UINT64_MAX});
	set(rumor, "empty key", (struct rumor_write){.key = ""});
	set(rumor, "key not UTF-8", (struct rumor_write){.key = "\xff"});
	print_key(rumor, "v/text");
	print_key(rumor, "v/bin");
	print_key(rumor, "v/empty");
	print_key(rumor, "v/absent");
}

static void
try_conditions(struct rumor *rumor)
{
	struct rumor_write write = {.key = "c", .if_absent = true};
	char *first = NULL;
	char *read = NULL;
	void *value = NULL;
	size_t value_len;

	report("if_absent", rumor, rumor_set(rumor, &write, &first));
	set(rumor, "if_absent again", write);
	report("get", rumor, rumor_get(rumor, "c", &value, &value_len, &read));
	require(first != NULL && read != NULL, "versions");
	printf("same version: %d\n", strcmp(first, read) == 0);
	write = (struct rumor_write){.key = "c", .if_version = first};
	set(rumor, "if_version", write);
	set(rumor, "if_version again", write);
	report("delete old version", rumor, rumor_delete(rumor, "c", first));
	report("delete", rumor, rumor_delete(rumor, "c", NULL));
	report("delete again", rumor, rumor_delete(rumor, "c", NULL));
	free(first);
	free(read);
	free(value);
}

static bool
print_item(void *context, const char *key, const void *value, size_t value_len,
	const char *version)
{
	print_bytes(key, value, value_len);
	printf("has a version: %d\n", version[0] != '\0');
	/* A handler may use the connection. */
	print_key(context, "v/absent");
	return strcmp(key, "v/text") != 0;
}

static bool
print_object(void *context, const json_t *item)
{
	(void)context;
	printf("%s has a TTL: %d\n", json_string_value(json_object_get(item, "key")),
		json_object_get(item, "ttl_ms") != NULL);
	return true;
}

static bool
count_object(void *context, const json_t *item)
{
	(void)item;
	++*(int *)context;
	return true;
}

static void
try_lists(struct rumor *rumor)
{
	json_t *few = json_pack("{ss}", "prefix", "v/");
	json_t *many = json_pack("{ss}", "prefix", "many/");
	char key[32];
	int count = 0;

	report("list", rumor, rumor_list(rumor, "v/", print_item, rumor));
	report("list nothing", rumor, rumor_list(rumor, "none/", print_item, rumor));
	report("objects", rumor, rumor_list_objects(rumor, few, print_object, NULL));
	for (int i = 0; i < LIST_KEY_COUNT; i++) {
		snprintf(key, sizeof(key), "many/%d", i);
		require(rumor_set(rumor, &(struct rumor_write){.key = key}, NULL) ==
				RUMOR_OK,
			key);
	}
	report("pages", rumor, rumor_list_objects(rumor, many, count_object, &count));
	printf("%d items\n", count);
	json_decref(few);
	json_decref(many);
}

static void
try_methods(struct rumor *rumor)
{
	json_t *params = json_object();
	void *value;
	size_t value_len;

	printf("no value: %d\n", rumor_value_get(params, &value, &value_len));
	require(rumor_value_put(params, "\0\1", 2), "rumor_value_put");
	json_dumpf(params, stdout, 0);
	require(rumor_value_get(params, &value, &value_len), "rumor_value_get");
	print_bytes(" value", value, value_len);
	free(value);
	json_decref(params);
	report("server.info", rumor, call(rumor, "server.info", "{}"));
	report("unknown method", rumor, call(rumor, "no.such", "{}"));
	report("missing param", rumor, call(rumor, "kv.get", "{}"));
}

static void
try_notification_and_timeout(void)
{
	char context[] = "notified";
	struct rumor *rumor;
	int fd = open_scripted("{\"method\":\"note\",\"params\":{\"key\":\"k\"}}\n"
			       "{\"id\":1,\"result\":true}\n",
		&rumor);

	rumor_set_notification_handler(rumor, print_notification, context);
	report("answered", rumor, call(rumor, "first", "{}"));
	rumor_set_timeout(rumor, 20);
	report("not answered", rumor, call(rumor, "second", "{}"));
	printf("has a descriptor: %d\n", rumor_fd(rumor) >= 0);
	rumor_close(rumor);
	close(fd);
}

int
main(void)
{
	struct rumor *rumor = NULL;
	enum rumor_result result = rumor_open("absent.sock", 0, &rumor);
	int error = errno;

	printf("no daemon: %d, ENOENT %d, untouched %d\n", (int)result, error == ENOENT,
		rumor == NULL);
	printf("timeout %d, socket %s\n", RUMOR_TIMEOUT_MS, rumor_socket_path("given"));
	require(rumor_open(NULL, TIMEOUT_MS, &rumor) == RUMOR_OK,
		rumor_socket_path(NULL));
	try_values(rumor);
	try_conditions(rumor);
	try_lists(rumor);
	try_methods(rumor);
	try_notification_and_timeout();
	rumor_close(rumor);
	rumor_close(NULL);
	return 0;
}
