/* SPDX-License-Identifier: MIT */
#include <string.h>
#include <strings.h>
#include <sys/queue.h>

#include <event2/http.h>
#include <event2/keyvalq_struct.h>

#include "fuzz.h"
#include "http/hosts.h"
#include "http/target.h"
#include "lines.h"
#include "web/etag.h"

/*
 * The parts of an HTTP request that libevent leaves to rumor-web, one a line: "GET
 * TARGET", or "NAME VALUE" for a header.
 */

#define TAG "\"tag\""

static void
check_target(const char *target)
{
	const char *query = strchr(target, '?');
	char *value = NULL;

	if (!target_is_valid(target) ||
		!target_find_parameter(
			query != NULL ? query + 1 : NULL, "prefix", &value) ||
		value == NULL)
		return;
	MUST(bytes_is_utf8(bytes_of_string(value)));
	MUST(strstr(target, "%00") == NULL);
	free(value);
}

/* Only addresses, localhost and the names of the operator are allowed. */
static void
check_host(const char *host)
{
	static const char *const names[] = {"page.test"};

	if (host_is_allowed(host, names, 1))
		MUST(strcasestr(host, "localhost") != NULL ||
			strncasecmp(host, names[0], strlen(names[0])) == 0 ||
			strchr(host, ':') != strrchr(host, ':') ||
			strspn(host, "0123456789.") == strcspn(host, ":"));
}

static void
check_condition(const char *name, const char *value)
{
	struct evkeyvalq headers;

	TAILQ_INIT(&headers);
	if (evhttp_add_header(&headers, name, value) != 0)
		return;

	int status = etag_status(&headers, TAG);

	MUST(status == 200 || status == 304 || status == 412);
	MUST(status != 304 || strstr(value, TAG) != NULL || strchr(value, '*') != NULL);
	evhttp_clear_headers(&headers);
}

static void
check_line(void *context, const char *name, const char *value)
{
	(void)context;
	if (value == NULL)
		return;
	if (strcmp(name, "GET") == 0)
		check_target(value);
	else if (strcmp(name, "Host") == 0)
		check_host(value);
	else
		check_condition(name, value);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	for_each_line(bytes_of(data, size), check_line, NULL);
	return 0;
}
