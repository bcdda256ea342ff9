/* SPDX-License-Identifier: MIT */
#include "http/hosts.h"

#include <stdcountof.h>

#include <event2/event.h>

#include "base/address.h"
#include "http/server.h"
#include "http_status.h"
#include "run.h"
#include "web/site.h"

static char name[] = "cluster.example.org";
static const char *const names[] = {name};

static const struct {
	const char *host;
	bool is_allowed;
} hosts[] = {
	{"localhost", true},
	{"LocalHost:7118", true},
	{"127.0.0.1", true},
	{"127.0.0.1:80", true},
	{"192.0.2.1:7118", true},
	{"[::1]", true},
	{"[::1]:7118", true},
	{"cluster.example.org", true},
	{"Cluster.example.org:443", true},
	{NULL, true},
	{"", false},
	{"evil.example", false},
	{"evil.example:7118", false},
	{"localhost.evil.example", false},
	{"127.0.0.1.evil.example", false},
	{"cluster.example.org.evil.example", false},
	{"xcluster.example.org", false},
	{"localhost:7118:7118", false},
	{"localhost:99999", false},
	{"localhost@evil.example", false},
	{"[localhost]", false},
	{"1.2.3", false},
};

START_TEST(only_names_that_nobody_else_controls_are_allowed)
{
	ck_assert_int_eq(
		host_is_allowed(hosts[_i].host, names, 1), hosts[_i].is_allowed);
}
END_TEST

START_TEST(no_name_is_allowed_that_was_not_given)
{
	ck_assert(!host_is_allowed(name, NULL, 0));
	ck_assert(host_is_allowed("localhost", NULL, 0));
}
END_TEST

START_TEST(the_site_refuses_an_unknown_host)
{
	const struct site_settings settings = {.socket_path = "/dev/null/none"};
	struct event_base *base = event_base_new();
	struct site *site = site_new(base, &settings);

	ck_assert_int_eq(http_status(base, site_answer, site,
				 "GET / HTTP/1.1\r\nHost: other.test"),
		403);
	ck_assert_int_eq(http_status(base, site_answer, site,
				 "GET / HTTP/1.1\r\nHost: localhost"),
		200);
	site_free(site);
	event_base_free(base);
}
END_TEST

START_TEST(a_place_is_an_address_or_a_socket)
{
	struct http_place place;

	ck_assert(http_place_parse("127.0.0.1", 7118, &place));
	ck_assert_uint_eq(place.address.port, 7118);
	ck_assert(http_place_parse("[::1]:80", 7118, &place));
	ck_assert_uint_eq(place.address.port, 80);
	ck_assert_ptr_null(place.path);
	ck_assert(http_place_parse("unix:/run/a", 7118, &place));
	ck_assert_str_eq(place.path, "/run/a");
	ck_assert(!http_place_parse("localhost", 7118, &place));
	ck_assert(!http_place_parse("7118", 7118, &place));
	ck_assert(!http_place_parse("/run/a", 7118, &place));
	ck_assert(!http_place_parse("unix:", 7118, &place));
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("web_hosts");
	TCase *tcase = add_case(suite, "hosts");

	tcase_add_loop_test(tcase, only_names_that_nobody_else_controls_are_allowed, 0,
		countof(hosts));
	tcase_add_test(tcase, no_name_is_allowed_that_was_not_given);
	tcase_add_test(tcase, the_site_refuses_an_unknown_host);
	tcase_add_test(tcase, a_place_is_an_address_or_a_socket);
	return run_suite(suite);
}
