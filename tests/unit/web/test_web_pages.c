/* SPDX-License-Identifier: MIT */
#include "web/pages.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <event2/event.h>

#include "base/mem.h"
#include "http/server.h"
#include "loop.h"
#include "run.h"

/* A server that shows each browser the same events, and a browser. */
static struct event_base *base;
static struct http *http;
static struct pages pages;
static char folder[64];
static char path[80];
static int browser;

static void
show(struct evhttp_request *request, void *context)
{
	pages_open(context, request);
}

static int
connect_browser(void)
{
	const char *request = "GET / HTTP/1.1\r\n\r\n";
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	int fd = socket(AF_UNIX, SOCK_STREAM, 0);

	memcpy(address.sun_path, path, strlen(path));
	ck_assert_int_eq(
		connect(fd, (const struct sockaddr *)&address, sizeof(address)), 0);
	ck_assert_int_eq(write(fd, request, strlen(request)), (ssize_t)strlen(request));
	return fd;
}

static bool
is_shown(void)
{
	return pages.count == 1;
}

static bool
is_closed(void)
{
	return pages.count == 0;
}

static void
set_up(void)
{
	struct http_settings settings = {.place.path = path,
		.handler = show,
		.context = &pages,
		.descriptor_count_max = 96};

	signal(SIGPIPE, SIG_IGN);
	snprintf(folder, sizeof(folder), "/tmp/test_web_pages.XXXXXX");
	ck_assert_ptr_nonnull(mkdtemp(folder));
	snprintf(path, sizeof(path), "%s/http.sock", folder);
	base = event_base_new();
	pages_init(&pages, base);
	http = http_new(base, &settings);
	ck_assert_ptr_nonnull(http);
	browser = connect_browser();
	ck_assert(loop_until(base, is_shown));
}

static void
tear_down(void)
{
	close(browser);
	http_free(http);
	pages_fini(&pages);
	event_base_free(base);
	ck_assert_int_eq(rmdir(folder), 0);
}

/* Reads all that has come, and returns its length. The text has the end of it. */
static size_t
read_all(char text[4096])
{
	size_t total = 0;
	ssize_t len;

	loop_settle(base);
	while ((len = recv(browser, text, 4095, MSG_DONTWAIT)) > 0) {
		text[len] = '\0';
		total += (size_t)len;
		loop_settle(base);
	}
	return total;
}

START_TEST(an_event_is_a_name_and_a_line)
{
	json_t *value = json_pack("{ss sf}", "a", "x\ny", "b", 3.245);
	char *data = event_data(value);
	char text[4096];

	read_all(text);
	ck_assert_ptr_nonnull(strstr(text, "retry: 1000\n\n"));
	pages_tell(&pages, EVENT_NEWS, "change", data);
	read_all(text);
	ck_assert_ptr_nonnull(
		strstr(text, "event: change\ndata: {\"a\":\"x\\ny\",\"b\":3.245}\n\n"));
	free(data);
	json_decref(value);
}
END_TEST

START_TEST(a_new_page_gets_no_old_state)
{
	char text[4096];

	pages_publish(&pages, TOPIC_STATUS, json_object());
	pages_publish(&pages, TOPIC_SERVICES, json_object());
	close(browser);
	ck_assert(loop_until(base, is_closed));
	browser = connect_browser();
	ck_assert(loop_until(base, is_shown));
	read_all(text);
	ck_assert_ptr_nonnull(strstr(text, "event: services"));
	ck_assert_ptr_null(strstr(text, "event: status"));
}
END_TEST

START_TEST(events_have_hashes_only_with_values)
{
	char text[4096];

	read_all(text);
	pages.has_values = _i == 1;
	pages_publish(&pages, TOPIC_STATUS, json_pack("{ss}", "fingerprint", "f"));
	pages_publish(&pages, TOPIC_CHANGE, json_pack("{ss}", "version", "c"));
	pages_publish(&pages, TOPIC_REACH, json_pack("{ss}", "version", "r"));
	read_all(text);
	ck_assert_ptr_nonnull(strstr(text, "event: status"));
	ck_assert_int_eq(strstr(text, "\"f\"") != nullptr, pages.has_values);
	ck_assert_int_eq(strstr(text, "\"c\"") != nullptr, pages.has_values);
	ck_assert_int_eq(strstr(text, "\"r\"") != nullptr, pages.has_values);
}
END_TEST

#define LONG_SIZE 50000

static char *
long_line(void)
{
	char *line = mem_new(LONG_SIZE + 1);

	memset(line, '1', LONG_SIZE);
	return line;
}

START_TEST(a_slow_page_gets_fewer_states)
{
	char *line = long_line();
	char text[4096];

	for (size_t i = 0; i < 100; i++) {
		pages_tell(&pages, EVENT_STATE, "members", line);
		loop_settle(base);
	}
	ck_assert_uint_eq(pages.count, 1);
	ck_assert_uint_lt(read_all(text), PAGE_WAITING_SIZE_MAX);
	/* It has caught up. */
	pages_tell(&pages, EVENT_STATE, "members", line);
	ck_assert_uint_gt(read_all(text), LONG_SIZE);
	free(line);
}
END_TEST

START_TEST(one_long_state_is_no_reason_to_close)
{
	char *line = mem_new(3 * PAGE_WAITING_SIZE_MAX);
	char text[4096];

	memset(line, '1', 3 * PAGE_WAITING_SIZE_MAX - 1);
	pages_tell(&pages, EVENT_STATE, "members", line);
	pages_tell(&pages, EVENT_NEWS, "change", "1");
	ck_assert_uint_eq(pages.count, 1);
	ck_assert_uint_gt(read_all(text), 3 * PAGE_WAITING_SIZE_MAX);
	free(line);
}
END_TEST

START_TEST(a_page_that_does_not_read_is_closed)
{
	char *line = long_line();
	size_t count = 0;

	while (pages.count > 0) {
		pages_tell(&pages, EVENT_NEWS, "change", line);
		loop_settle(base);
		ck_assert_uint_lt(count++, 100);
	}
	free(line);
}
END_TEST

START_TEST(a_browser_that_has_gone_is_noticed)
{
	close(browser);
	browser = -1;
	ck_assert(loop_until(base, is_closed));
}
END_TEST

/* The browsers of this test take descriptors, too. */
START_TEST(too_many_connections_wait)
{
	int others[100];

	for (size_t i = 0; i < 100; i++)
		others[i] = connect_browser();
	loop_settle(base);
	ck_assert_uint_lt(pages.count, 5);
	for (size_t i = 0; i < 100; i++)
		close(others[i]);
	ck_assert(loop_until(base, is_shown));
	close(browser);
	browser = connect_browser();
	ck_assert(loop_until(base, is_closed));
	ck_assert(loop_until(base, is_shown));
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("web_pages");
	TCase *tcase = add_case(suite, "pages");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, an_event_is_a_name_and_a_line);
	tcase_add_test(tcase, a_new_page_gets_no_old_state);
	tcase_add_loop_test(tcase, events_have_hashes_only_with_values, 0, 2);
	tcase_add_test(tcase, a_slow_page_gets_fewer_states);
	tcase_add_test(tcase, one_long_state_is_no_reason_to_close);
	tcase_add_test(tcase, a_page_that_does_not_read_is_closed);
	tcase_add_test(tcase, a_browser_that_has_gone_is_noticed);
	tcase_add_test(tcase, too_many_connections_wait);
	return run_suite(suite);
}
