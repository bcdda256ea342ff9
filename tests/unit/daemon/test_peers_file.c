/* SPDX-License-Identifier: MIT */
#include "daemon/disk/peers_file.h"

#include <event2/event.h>
#include <stdcountof.h>
#include <unistd.h>

#include "base/address.h"
#include "bench.h"
#include "daemon/disk/file_writer.h"
#include "gossip/membership/remembered.h"
#include "loop.h"
#include "run.h"
#include "storage_bench.h"

#define ID "00112233445566778899aabbccddeeff"

START_TEST(a_line_is_parsed)
{
	struct remembered_peer peer;
	char address[ADDRESS_TEXT_SIZE];

	ck_assert_int_eq(
		peers_file_parse("left " ID " [2001:db8::2]:7118 90 db 1", &peer),
		ERR_OK);
	ck_assert_int_eq(peer.state, PEER_LEFT);
	ck_assert_uint_eq(peer.id[15], 0xff);
	ck_assert_str_eq(address_format(&peer.address, address), "[2001:db8::2]:7118");
	ck_assert_uint_eq(peer.lost_ms, 90000);
	ck_assert_str_eq(peer.name, "db 1");
}
END_TEST

static const char *const malformed[] = {
	"",
	"live",
	"gone " ID " 192.0.2.1:7117 0 a",
	"live 0011 192.0.2.1:7117 0 a",
	"live " ID "00 192.0.2.1:7117 0 a",
	"live " ID " web1:7117 0 a",
	"live " ID " 192.0.2.1 0 a",
	"live " ID " 192.0.2.1:7117 -1 a",
	"live " ID " 192.0.2.1:7117 99999999999999999999 a",
	"live " ID " 192.0.2.1:7117 0",
	"live " ID " 192.0.2.1:7117 0 ",
	"live " ID " 192.0.2.1:7117 0 a\x1b",
	"live " ID " 192.0.2.1:7117 0 \xff",
	"live " ID " 192.0.2.1:7117 0 " ID ID "x",
};

START_TEST(a_malformed_line_is_refused)
{
	struct remembered_peer peer;

	ck_assert_int_eq(peers_file_parse(malformed[_i], &peer), ERR_MALFORMED);
}
END_TEST

static struct peers_file file;

static bool
is_idle(void)
{
	return !file_writer_is_busy(file.writer);
}

static bool
is_written_at(struct event_base *base, uint64_t ms)
{
	peers_file_turn(&file, ms * MS_US);
	ck_assert(loop_until(base, is_idle));
	return unlink(file.path) == 0;
}

START_TEST(a_long_list_is_written_less_often)
{
	bool is_long = _i == 1;
	struct event_base *base = event_base_new();
	struct storage_bench directory;
	struct bench bench;

	storage_bench_init(&directory);
	bench_init(&bench, NULL);
	peers_file_start(&file, directory.folder, "default", base, bench.node);
	bench_join_up_to(&bench, is_long ? 17 : 16);
	for (unsigned number = 2; number <= bench.node->members.count; number++)
		remembered_note(&bench.node->members, bench_member(&bench, number));
	ck_assert(is_written_at(base, 10000));
	remembered_forget(&bench.node->members, bench_member(&bench, 2)->short_id);
	ck_assert_int_eq(is_written_at(base, 10200), !is_long);
	ck_assert_int_eq(is_written_at(base, 13000), is_long);
	peers_file_close(&file, true);
	bench_fini(&bench);
	storage_bench_fini(&directory);
	event_base_free(base);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("peers_file");
	TCase *tcase = add_case(suite, "lines");

	tcase_add_test(tcase, a_line_is_parsed);
	tcase_add_loop_test(tcase, a_malformed_line_is_refused, 0, countof(malformed));
	tcase_add_loop_test(
		add_case(suite, "writing"), a_long_list_is_written_less_often, 0, 2);
	return run_suite(suite);
}
