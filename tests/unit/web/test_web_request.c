/* SPDX-License-Identifier: MIT */
#include "http/target.h"

#include <stdcountof.h>
#include <stdlib.h>
#include <sys/queue.h>

#include <event2/http.h>
#include <event2/keyvalq_struct.h>

#include "run.h"
#include "web/etag.h"

static const struct {
	const char *text;
	bool is_valid;
} targets[] = {
	{"/", true},
	{"/healthz?full", true},
	{"/keys?prefix=%C3%a9+%25%23%0a", true},
	{"/keys?prefix=\xc3\xa9", true},
	{"/keys?prefix=%2500", true},
	{"http://[::1]:7118/keys", true},
	{"/%00", false},
	{"/keys?prefix=%00", false},
	{"/keys?prefix=a%00b", false},
	{"/keys?prefix%00=a", false},
	{"/keys?prefix=%ff", false},
	{"/keys?prefix=\xff", false},
	{"/keys?prefix=%c3", false},
	{"/keys?prefix=%c3&after=%a9", false},
	{"/keys?prefix=%c0%80", false},
	{"/keys?prefix=%ed%a0%80", false},
	{"/keys?prefix=%", false},
	{"/keys?prefix=%4", false},
	{"/keys?prefix=%4g", false},
	{"/keys?prefix=%%41", false},
	{"/keys?prefix=#a", false},
};

START_TEST(a_target_must_decode_to_text)
{
	ck_assert_int_eq(target_is_valid(targets[_i].text), targets[_i].is_valid);
}
END_TEST

static const struct {
	const char *text;
	bool is_valid;
	const char *prefix;
} queries[] = {
	{NULL, true, NULL},
	{"", true, NULL},
	{"_=123", true, NULL},
	{"prefix=", true, ""},
	{"after=b&prefix=a+%2B%26=&", true, "a +&="},
	{"prefix=%2500", true, "%00"},
	{"pre%66ix=a", true, "a"},
	{"Prefix=a", true, "a"},
	{"prefix=a&prefix=%61", true, "a"},
	{"prefix=&prefix=a", false, NULL},
	{"prefix=a&prefix=b&prefix=b", false, NULL},
	{"prefix", false, NULL},
	{"prefix=a&=b", false, NULL},
};

START_TEST(a_parameter_has_one_value)
{
	char *prefix = NULL;

	ck_assert_int_eq(target_find_parameter(queries[_i].text, "prefix", &prefix),
		queries[_i].is_valid);
	ck_assert_pstr_eq(prefix, queries[_i].prefix);
	free(prefix);
}
END_TEST

static const struct {
	const char *headers[2][2];
	int status;
} conditions[] = {
	{{{"Accept", "*"}}, 200},
	{{{"If-None-Match", "\"ab\""}}, 304},
	{{{"if-none-match", "W/\"ab\""}}, 304},
	{{{"If-None-Match", "*"}}, 304},
	{{{"If-None-Match", ", \"x\",W/\"y,\" ,\tW/\"ab\""}}, 304},
	{{{"If-None-Match", "\"x\""}, {"If-None-Match", "\"ab\""}}, 304},
	{{{"If-None-Match", "\"ab\""}, {"If-None-Match", "\"x\""}}, 304},
	{{{"If-None-Match", ""}}, 200},
	{{{"If-None-Match", "ab"}}, 200},
	{{{"If-None-Match", "\"ab"}}, 200},
	{{{"If-None-Match", "W/"}}, 200},
	{{{"If-None-Match", "*ab"}}, 200},
	{{{"If-None-Match", "\"a\", \"abc\", \"AB\", \"*\""}}, 200},
	{{{"If-None-Match", "\"x,\"ab\""}}, 200},
	{{{"If-Match", "\"x\", \"ab\""}}, 200},
	{{{"If-Match", "*"}}, 200},
	{{{"If-Match", "W/\"ab\""}}, 412},
	{{{"If-None-Match", "\"ab\""}, {"If-Match", "\"x\""}}, 412},
	{{{"If-None-Match", "\"ab\""}, {"If-Match", "\"ab\""}}, 304},
};

START_TEST(conditions_decide_the_status)
{
	struct evkeyvalq headers = TAILQ_HEAD_INITIALIZER(headers);

	for (size_t i = 0; i < 2 && conditions[_i].headers[i][0] != NULL; i++)
		evhttp_add_header(&headers, conditions[_i].headers[i][0],
			conditions[_i].headers[i][1]);
	ck_assert_int_eq(etag_status(&headers, "\"ab\""), conditions[_i].status);
	evhttp_clear_headers(&headers);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("web_request");
	TCase *tcase = add_case(suite, "request");

	tcase_add_loop_test(tcase, a_target_must_decode_to_text, 0, countof(targets));
	tcase_add_loop_test(tcase, a_parameter_has_one_value, 0, countof(queries));
	tcase_add_loop_test(
		tcase, conditions_decide_the_status, 0, countof(conditions));
	return run_suite(suite);
}
