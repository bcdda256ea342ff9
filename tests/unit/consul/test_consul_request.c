/* SPDX-License-Identifier: MIT */
#include "consul/query.h"

#include <stdcountof.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>

#include <event2/http.h>
#include <event2/keyvalq_struct.h>

#include "base/mem.h"
#include "consul/duration.h"
#include "consul/token.h"
#include "http/persistence.h"
#include "run.h"

static const struct {
	enum query_method method;
	int status; /* 0 if it is valid */
	const char *target;
	const char *text; /* the name, or a part of the error */
} requests[] = {
	{QUERY_GET, 0, "/v1/kv/a/b", "a/b"},
	{QUERY_GET, 0, "/v1/kv//a///b/?", "a/b/"},
	{QUERY_GET, 0, "/v1/kv/a+%20%2F%c3%a9%2500", "a+ /\xc3\xa9%00"},
	{QUERY_GET, 0, "/v1/kv/.a/..b/...", ".a/..b/..."},
	{QUERY_GET, 0, "/v1/kv/?recurse", ""},
	{QUERY_GET, 0, "/v1/kv/?&keys=&&separator=/", ""},
	{QUERY_GET, 0, "/v1/kv/a?index=-1&wait=&filter=&dc=", "a"},
	{QUERY_GET, 0, "/v1/health/service/web?cached&near=_agent&pretty", "web"},
	{QUERY_GET, 0, "/v1/catalog/services?stale", ""},
	{QUERY_GET, 0, "//v1/kv/a://b", "a:/b"},
	{QUERY_GET, 0, "http://localhost:8500/v1/kv/a?raw", "a"},
	{QUERY_PUT, 0, "/v1/kv/a?flags=0&cas=0", "a"},
	{QUERY_DELETE, 0, "/v1/kv/?recurse=true", ""},

	{QUERY_GET, 301, "/v1/kv?keys&separator=%2F", "/v1/kv/?keys&separator=%2F"},
	{QUERY_GET, 301, "http://localhost//v1/%6bv?unknown", "/v1/kv/?unknown"},
	{QUERY_DELETE, 301, "/v1/kv?recurse", "/v1/kv/?recurse"},
	{QUERY_OTHER, 301, "/v1/health/service", "/v1/health/service/"},

	{QUERY_GET, 400, "/v1/kv/", "Missing key name"},
	{QUERY_PUT, 400, "/v1/kv/?recurse", "Missing key name"},
	{QUERY_DELETE, 400, "/v1/kv/?keys", "Missing key name"},
	{QUERY_GET, 400, "/v1/health/service/?recurse", "Missing service name"},
	{QUERY_GET, 400, "/v1/kv/a/../b", "segment"},
	{QUERY_DELETE, 400, "/v1/kv/a/%2e?recurse", "segment"},
	{QUERY_GET, 400, "/v1/kv/a?index=1e3", "index"},
	{QUERY_GET, 400, "/v1/kv/a?index=18446744073709551616", "index"},
	{QUERY_GET, 400, "/v1/kv/a?wait=5", "wait"},
	{QUERY_GET, 400, "/v1/kv/a?stale&consistent", "exclude"},
	{QUERY_GET, 400, "/v1/health/service/a?passing=yes", "passing"},
	{QUERY_PUT, 400, "/v1/kv/a?cas", "cas"},
	{QUERY_PUT, 400, "/v1/kv/a?cas=-1", "cas"},
	{QUERY_DELETE, 400, "/v1/kv/a?recurse&cas=1", "exclude"},
	{QUERY_DELETE, 400, "/v1/kv/a?recurse=false", "omit recurse"},
	{QUERY_DELETE, 400, "/v1/kv/app//?recurse", "slashes"},
	{QUERY_DELETE, 400, "/v1/kv/%2F?recurse", "slashes"},

	{QUERY_OTHER, 405, "/v1/kv/a", "method"},
	{QUERY_PUT, 405, "/v1/catalog/nodes", "method"},

	{QUERY_PUT, 501, "/v1/session/create", "rumor lock"},
	{QUERY_PUT, 501, "/v1/kv/a?acquire=1", "rumor lock"},
	{QUERY_PUT, 501, "/v1/kv/a?%72elease", "rumor lock"},
	{QUERY_PUT, 501, "/v1/kv/a?flags=1", "flags"},
	{QUERY_PUT, 501, "/v1/kv/a?CAS=1", "'CAS'"},
	{QUERY_PUT, 501, "/v1/txn", "transactions"},
	{QUERY_PUT, 501, "/v1/agent/service/register", "rumor service"},
	{QUERY_GET, 501, "/v1/health/service/a?filter=x", "filters"},
	{QUERY_GET, 501, "/v1/catalog/nodes?node-meta=a:b", "'node-meta'"},
	{QUERY_GET, 501, "/v1/catalog/nodes/x", "/v1/catalog/nodes/x"},
	{QUERY_GET, 501, "/v1/catalog/nodes/", "endpoint"},
	{QUERY_GET, 501, "/v1/agent/sel", "endpoint"},
	{QUERY_GET, 501, "/v1/kvs", "endpoint"},
	{QUERY_GET, 501, "", "endpoint"},
};

START_TEST(a_request_is_understood_or_refused)
{
	struct query query;
	bool is_valid = query_parse(&query, requests[_i].method, requests[_i].target);

	ck_assert_int_eq(query.error_status, requests[_i].status);
	ck_assert_int_eq(is_valid, requests[_i].status == 0);
	if (is_valid)
		ck_assert_str_eq(query.name, requests[_i].text);
	else
		ck_assert_ptr_nonnull(strstr(query.error, requests[_i].text));
	query_fini(&query);
}
END_TEST

START_TEST(parameters_are_decoded_and_the_first_applies)
{
	struct query query;

	ck_assert(query_parse(&query, QUERY_GET,
		"/v1/health/service/web?"
		"tag=a+b&index=7&tag=c%3D%26&index=8&passing=False&token=t%2B"));
	ck_assert_uint_eq(query.index, 7);
	ck_assert_uint_eq(query.wait_us, QUERY_WAIT_US_DEFAULT);
	ck_assert_uint_eq(query.tag_count, 2);
	ck_assert_str_eq(query.tags[0], "a b");
	ck_assert_str_eq(query.tags[1], "c=&");
	ck_assert_str_eq(query.token, "t+");
	ck_assert(!query.is_passing_only);
	query_fini(&query);
}
END_TEST

START_TEST(the_number_of_tags_is_limited)
{
	char target[256] = "/v1/catalog/service/a?";
	struct query query;

	for (size_t i = 0; i <= QUERY_TAG_COUNT_MAX; i++) {
		memcpy(target + strlen(target), "tag&", 5);
		ck_assert_int_eq(query_parse(&query, QUERY_GET, target),
			i < QUERY_TAG_COUNT_MAX);
		query_fini(&query);
	}
}
END_TEST

static const struct {
	const char *text;
	int64_t us; /* -1 if it is invalid */
} durations[] = {
	{"0", 0},
	{"-5s", 0},
	{"1ns", 1},
	{"+2us", 2},
	{"3\xc2\xb5s", 3},
	{"300000ms", 300000000},
	{"1m30s", 90000000},
	{"2min5s", 125000000},
	{"2d23h", 600000000},
	{".5s", 500000},
	{"0.1h", 360000000},
	{"99999999999999999999999h", 600000000},
	{"", -1},
	{"5", -1},
	{"s", -1},
	{".s", -1},
	{"1w", -1},
	{"1s ", -1},
	{"1m30", -1},
	{"1e3s", -1},
};

START_TEST(durations_are_read_as_go_writes_them)
{
	uint64_t us = 0;
	bool is_valid = duration_parse(durations[_i].text, QUERY_WAIT_US_MAX, &us);

	ck_assert_int_eq(is_valid ? (int64_t)us : -1, durations[_i].us);
}
END_TEST

static const struct {
	const char *headers[2][2];
	bool is_framed;
	bool has_token;
} header_sets[] = {
	{{{"X-Consul-Token", "secret"}}, true, true},
	{{{"authorization", "bearer  secret"}, {"Content-Length", "0"}}, true, true},
	{{{"X-Consul-Token", "secre"}, {"Transfer-Encoding", "Chunked"}}, true, false},
	{{{"X-Consul-Token", "secrets"}}, true, false},
	{{{"X-Consul-Token", "Secret"}}, true, false},
	{{{"X-Consul-Token", ""}}, true, false},
	{{{"Authorization", "Basic secret"}}, true, false},
	{{{"Content-Length", "1"}, {"content-length", "2"}}, false, false},
	{{{"Content-Length", "1"}, {"Transfer-Encoding", "chunked"}}, false, false},
	{{{"Transfer-Encoding", "gzip, chunked"}}, false, false},
	{{{"Content-Length", "+1"}}, false, false},
	{{{"Content-Length ", "1"}}, false, false},
};

START_TEST(headers_give_the_framing_and_the_token)
{
	struct evkeyvalq headers = TAILQ_HEAD_INITIALIZER(headers);

	for (size_t i = 0; i < 2 && header_sets[_i].headers[i][0] != NULL; i++)
		evhttp_add_header(&headers, header_sets[_i].headers[i][0],
			header_sets[_i].headers[i][1]);
	ck_assert_int_eq(persistence_is_framed(&headers), header_sets[_i].is_framed);
	ck_assert_int_eq(token_is_presented("secret", &headers, NULL),
		header_sets[_i].has_token);
	ck_assert(token_is_presented("secret", &headers, "secret"));
	evhttp_clear_headers(&headers);
}
END_TEST

static const char *const token_files[][2] = {
	{"a/+=", "a/+="},
	{" a\t\r\n\n", "a"},
	{"a\xc2\xa0", "a"},
	{"", NULL},
	{"\n", NULL},
	{"a b", NULL},
	{"a\nb\n", NULL},
	{"a\xc3\xa9", NULL},
};

START_TEST(a_token_is_one_word)
{
	char *text = mem_copy_string(token_files[_i][0]);
	char *token = token_parse(text);

	ck_assert_pstr_eq(token, token_files[_i][1]);
	free(token);
	free(text);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("consul_request");
	TCase *tcase = add_case(suite, "request");

	tcase_add_loop_test(
		tcase, a_request_is_understood_or_refused, 0, countof(requests));
	tcase_add_test(tcase, parameters_are_decoded_and_the_first_applies);
	tcase_add_test(tcase, the_number_of_tags_is_limited);
	tcase_add_loop_test(
		tcase, durations_are_read_as_go_writes_them, 0, countof(durations));
	tcase_add_loop_test(
		tcase, headers_give_the_framing_and_the_token, 0, countof(header_sets));
	tcase_add_loop_test(tcase, a_token_is_one_word, 0, countof(token_files));
	return run_suite(suite);
}
