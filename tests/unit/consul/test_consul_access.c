/* SPDX-License-Identifier: MIT */
#include "consul/api.h"

#include <event2/event.h>

#include "consul/settings.h"
#include "http_status.h"
#include "run.h"

/* An authorized request fails at once for its datacenter, and so needs no daemon. */
#define TARGET " /v1/kv/k?dc=other HTTP/1.1"
#define AUTHORIZED 500
#define TOKEN "\r\nX-Consul-Token: secret"

static char token[] = "secret";
static struct consul_settings settings = {
	.socket_path = "/dev/null/none",
	.root = "consul/",
	.datacenter = "dc1",
	.token = token,
};

static long
status_of(const char *head)
{
	struct event_base *base = event_base_new();
	struct api *api = api_new(base, &settings);
	long status = http_status(base, api_handle, api, head);

	api_free(api);
	event_base_free(base);
	return status;
}

START_TEST(a_write_needs_the_option_and_the_token)
{
	ck_assert_int_eq(status_of("DELETE" TARGET TOKEN), 403);
	settings.allows_writes = true;
	ck_assert_int_eq(status_of("DELETE" TARGET), 403);
	ck_assert_int_eq(status_of("DELETE" TARGET TOKEN), AUTHORIZED);
}
END_TEST

START_TEST(an_unknown_host_is_refused)
{
	ck_assert_int_eq(status_of("GET" TARGET "\r\nHost: other.test"), 403);
	ck_assert_int_eq(status_of("GET" TARGET "\r\nHost: localhost"), AUTHORIZED);
}
END_TEST

START_TEST(a_read_can_require_the_token)
{
	settings.reads_need_token = true;
	ck_assert_int_eq(status_of("GET" TARGET), 403);
	ck_assert_int_eq(status_of("GET" TARGET TOKEN), AUTHORIZED);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("consul_access");
	TCase *tests = add_case(suite, "consul_access");

	tcase_add_test(tests, a_write_needs_the_option_and_the_token);
	tcase_add_test(tests, an_unknown_host_is_refused);
	tcase_add_test(tests, a_read_can_require_the_token);
	return run_suite(suite);
}
