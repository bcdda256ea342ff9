/* SPDX-License-Identifier: MIT */
#include "told.h"

#include <poll.h>
#include <stdio.h>
#include <string.h>

#include "run.h"

char told[1000];
void (*on_told)(const struct rumor_change *change);

void
tell(const char *before, const char *text, const char *after, const char *value)
{
	size_t len = strlen(told);

	snprintf(told + len, sizeof(told) - len, "%s%s%s%s ", before, text, after,
		value);
}

void
take_change(void *context, const struct rumor_change *change)
{
	const char *name = context != NULL ? context : "";

	if (change->kind == RUMOR_READY) {
		ck_assert_ptr_null(change->key);
		tell(name, "ready", "", "");
	} else if (change->kind == RUMOR_GONE) {
		ck_assert_ptr_null(change->value);
		ck_assert_ptr_null(change->version);
		tell(name, "-", change->key, "");
	} else {
		tell(name, change->key, "=",
			change->value != NULL ? change->value : "?");
	}
	if (on_told != NULL)
		on_told(change);
}

void
take_notification(void *context, const char *method, const json_t *params)
{
	(void)context;
	tell(method, ":", json_string_value(json_object_get(params, "key")), "");
}

unsigned
watch_as(char *name)
{
	struct rumor_watch watch = {.handler = take_change, .context = name};
	unsigned id = 0;

	ck_assert_int_eq(rumor_watch(rumor, &watch, &id), RUMOR_OK);
	ck_assert_uint_ne(id, 0);
	return id;
}

bool
is_readable(int timeout_ms)
{
	struct pollfd ready = {.fd = rumor_fd(rumor), .events = POLLIN};

	return poll(&ready, 1, timeout_ms) == 1;
}

void
process_until(const char *text)
{
	while (strstr(told, text) == NULL) {
		ck_assert(is_readable(scaled(5000)));
		(void)rumor_process(rumor); /* the daemon may be away */
	}
}

void
set_up_watches(void)
{
	set_up();
	told[0] = '\0';
	on_told = NULL;
}
