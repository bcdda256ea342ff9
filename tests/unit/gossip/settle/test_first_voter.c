/* SPDX-License-Identifier: MIT */
/* What a node does before it has a voter list, also beside hosts of 0.7. */
#include <check.h>
#include <stdcountof.h>

#include "codec.h"
#include "lone.h"
#include "run.h"
#include "sample.h"
#include "wire/limits.h"
#include "wire/record.h"

START_TEST(a_node_without_a_list_grants_nothing)
{
	ck_assert_int_ne(lone_ask(2, SETTLE_LOCK, 10), PROMISE_GIVEN);
	lone_set_voters("213");
	ck_assert_int_eq(lone_ask(2, SETTLE_LOCK, 20), PROMISE_GIVEN);
}
END_TEST

/* As --members of 0.7 asks for it. */
START_TEST(a_voter_refuses_a_quorum_of_members)
{
	struct settle_request request = {
		.step = SETTLE_LOCK, .proposal = lone_ballot(10), .ignores_list = true};

	lone_set_voters("213");
	ck_assert_int_ne(lone_propose(2, request), PROMISE_GIVEN);
	request.ignores_list = false;
	ck_assert_int_eq(lone_propose(2, request), PROMISE_GIVEN);
}
END_TEST

/* The member is uninitialized, initialized, or synced. */
START_TEST(a_bootstrap_is_refused_beside_a_member_with_data)
{
	struct settings settings = sample_settings(1);
	const struct message ping = {.type = MESSAGE_PING,
		.ping = {.state = {.is_uninitialized = _i == 0, .synced = _i == 2}}};
	struct node *node;

	settings.init = INIT_NONE;
	node = node_new(&settings, at_ms(0));
	node_restored(node, at_ms(0));
	sample_join(node, 2, at_ms(0));
	sample_tell(node, 2, &ping, at_ms(1));
	ck_assert_int_eq(
		node_bootstrap(node, at_ms(2)), _i == 0 ? ERR_OK : ERR_CONFLICT);
	node_free(node);
}
END_TEST

/* Beside the two times before this one, empty nodes of 0.7 would start a cluster. */
START_TEST(an_empty_node_tells_0_7_that_a_cluster_exists)
{
	const struct message empty = {
		.type = MESSAGE_STATE, .state.is_uninitialized = true};
	const struct message seeking = {
		.type = MESSAGE_STATE, .state.stamp = UINT64_MAX};
	uint8_t data[2][64];

	assert_same_bytes(encode_message(data[0], sizeof(data[0]), &empty),
		encode_message(data[1], sizeof(data[1]), &seeking));
}
END_TEST

static void
restore_key(struct node *node)
{
	struct record_view view = sample_shared(1, stamp_at_ms(0), "key", "value");
	uint8_t data[WIRE_DATAGRAM_SIZE_MAX];
	struct writer value = writer_of(data, sizeof(data));
	struct row row = {.table = KEPT_KEY, .key = view.key};

	record_write(&value, &view);
	row.value = writer_bytes(&value);
	ck_assert_int_eq(node_restore(node, &row, at_ms(0)), ERR_OK);
}

static const struct {
	size_t seed_count;
	bool has_key;
	bool is_initialized;
} provisional[] = {{0, false, true}, {1, false, false}, {1, true, true}};

/* A state that yields has no reason to pause the locks of its new cluster. */
START_TEST(a_provisional_state_yields_to_seeds_unless_it_has_keys)
{
	struct settings settings = sample_settings(1);
	struct quorum_view view;
	struct status status;
	struct node *node;

	settings.keeps = true;
	settings.init = INIT_LOCAL;
	settings.is_provisional = true;
	settings.up_ms = 1;
	settings.seed_count = provisional[_i].seed_count;
	node = node_new(&settings, at_ms(0));
	if (provisional[_i].has_key)
		restore_key(node);
	node_restored(node, at_ms(0));
	node_status(node, &status);
	node_quorum(node, &view);
	ck_assert_int_eq(status.initialized, provisional[_i].is_initialized);
	ck_assert_uint_eq(view.voter_count, status.initialized);
	ck_assert(status.initialized || view.lock_wait_ms == 0);
	node_free(node);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("first voter");
	TCase *requests = add_case(suite, "requests");
	TCase *starts = add_case(suite, "starts");

	tcase_add_checked_fixture(requests, lone_set_up, lone_tear_down);
	tcase_add_test(requests, a_node_without_a_list_grants_nothing);
	tcase_add_test(requests, a_voter_refuses_a_quorum_of_members);
	tcase_add_loop_test(
		starts, a_bootstrap_is_refused_beside_a_member_with_data, 0, 3);
	tcase_add_test(starts, an_empty_node_tells_0_7_that_a_cluster_exists);
	tcase_add_loop_test(starts,
		a_provisional_state_yields_to_seeds_unless_it_has_keys, 0,
		countof(provisional));
	return run_suite(suite);
}
