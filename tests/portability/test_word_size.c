/* SPDX-License-Identifier: MIT */
/* Sizes and times that do not fit in 32 bits. These tests matter in a 32-bit build. */
#include <sys/resource.h>
#include <sys/types.h>

#include <event2/event.h>

#include "run.h"
#include "conf/conf.h"
#include "gossip/state/store.h"
#include "os/clock.h"

#define GIB (UINT64_C(1) << 30)
#define COUNT(array) ((int)(sizeof(array) / sizeof((array)[0])))

START_TEST(offsets_and_resource_limits_have_64_bits)
{
	ck_assert_uint_eq(sizeof(off_t), 8);
	ck_assert_uint_eq(sizeof(ino_t), 8);
	ck_assert_uint_eq(sizeof(rlim_t), 8);
}
END_TEST

static const struct {
	const char *setting;
	uint64_t size;
} state_limits[] = {
	{"limits.state_size_max=1GiB", GIB},
	{"limits.state_size_max=2GiB", 2 * GIB},
	{"limits.state_size_max=3GiB", 3 * GIB},
	{"limits.state_size_max=4GiB", 4 * GIB},
	{"limits.state_size_max=1TiB", 1024 * GIB},
};

START_TEST(a_store_with_a_large_limit_takes_records)
{
	struct record_view view = {
		.kind = RECORD_SHARED,
		.stamp = 1,
		.key = bytes_of_string("first"),
		.value = bytes_of_string("value"),
		.tomb_ms = 1000,
	};
	struct conf *conf = conf_new();
	struct store store;

	conf_set(conf, state_limits[_i].setting);
	ck_assert_int_eq(conf_check(conf), ERR_OK);
	store_init(&store, 1, conf->settings.state_size_max, 1000);
	ck_assert_uint_eq(store.size_max, state_limits[_i].size);
	store_apply(&store, &view, store_hash(&store, &view));
	ck_assert_uint_gt(store.size, 0);
	view.key = bytes_of_string("second");
	ck_assert(store_has_room(&store, &view));
	ck_assert(store_can_take(&store, &view));
	store_fini(&store);
	conf_free(conf);
}
END_TEST

static const uint64_t long_spans_s[] = {
	INT32_MAX, UINT64_C(1) << 31, UINT64_C(1) << 32, UINT64_MAX / SECOND_US};

static void
note_fired(evutil_socket_t fd, short what, void *context)
{
	(void)fd;
	(void)what;
	*(bool *)context = true;
}

START_TEST(a_long_timeout_does_not_fire_before_a_short_one)
{
	struct timeval long_span = timeval_of(long_spans_s[_i] * SECOND_US);
	struct timeval short_span = timeval_of(MS_US);
	struct event_base *base = event_base_new();
	bool has_fired = false;
	struct event *timer = evtimer_new(base, note_fired, &has_fired);

	ck_assert_int_eq(evtimer_add(timer, &long_span), 0);
	ck_assert_int_eq(event_base_loopexit(base, &short_span), 0);
	ck_assert_int_eq(event_base_dispatch(base), 0);
	ck_assert(!has_fired);
	event_free(timer);
	event_base_free(base);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("word size");
	TCase *tcase = add_case(suite, "word size");

	tcase_add_test(tcase, offsets_and_resource_limits_have_64_bits);
	tcase_add_loop_test(tcase, a_store_with_a_large_limit_takes_records, 0,
		COUNT(state_limits));
	tcase_add_loop_test(tcase, a_long_timeout_does_not_fire_before_a_short_one, 0,
		COUNT(long_spans_s));
	return run_suite(suite);
}
