/* SPDX-License-Identifier: MIT */
#include "lone.h"

#include <check.h>

#include "format/lease_terms.h"
#include "rows.h"
#include "sample.h"

struct lone lone;

static struct rows disk;

static struct now
now(void)
{
	return at_ms(lone.ms);
}

/* --- outputs --- */

static void
record_datagram(unsigned to, struct bytes datagram)
{
	struct reader reader = reader_of(datagram);
	struct message message;
	struct header header;

	ck_assert_int_eq(header_read(&reader, &header), ERR_OK);
	while (message_read(&reader, datagram.len, &message) == MESSAGE_TAKEN)
		if (message.type == MESSAGE_PROPOSE)
			lone.proposals[to][message.settle.step] = message;
		else if (message.type == MESSAGE_CHANGE)
			lone.changes[to][message.change.step] = message;
		else if (message.type == MESSAGE_VOTERS)
			lone.reports[to] = message;
		else if (message.type == MESSAGE_VOTE ||
			 message.type == MESSAGE_CHANGED)
			lone.response = message;
}

/* Returns whether the node has asked for a flush. */
static bool
take_outputs(void)
{
	const struct output *output;
	bool wants_flush = false;

	while ((output = node_take_output(lone.node)) != NULL) {
		wants_flush |= output->kind == OUTPUT_FLUSH;
		for (unsigned to = 2; to <= LONE_MEMBER_COUNT; to++) {
			struct address address = sample_address(to);

			if (output->kind == OUTPUT_DATAGRAM &&
				address_equal(&output->address, &address))
				record_datagram(to, output->bytes);
		}
	}
	return wants_flush;
}

void
lone_flush(void)
{
	struct row row;

	while (node_next_row(lone.node, &row))
		rows_put(&disk, &row);
	node_flushed(lone.node, node_changes(lone.node).noted, false, now());
}

/* The disk stops once a response is out, so that a power cut shows if it was early. */
static void
end_turn(void)
{
	lone.response = (struct message){};
	while (take_outputs() && lone.response.type == 0 && !lone.is_disk_stuck)
		lone_flush();
}

void
lone_tell(unsigned from, struct message message)
{
	sample_tell(lone.node, from, &message, now());
	end_turn();
}

void
lone_run_ms(uint64_t ms)
{
	end_turn();
	while (ms-- > 0) {
		lone.ms++;
		node_turn(lone.node, now());
		quorum_tick(&lone.node->quorum);
		end_turn();
	}
}

/* --- starts --- */

static void
start(void)
{
	lone.node = node_new(&lone.settings, now());
	for (enum kept table = 0; table < KEPT_COUNT; table++)
		for (size_t i = 0; i < disk.count; i++)
			if (disk.rows[i].table == table && table != KEPT_MEMBER)
				ck_assert_int_eq(
					node_restore(lone.node, &disk.rows[i], now()),
					ERR_OK);
	node_restored(lone.node, now());
	readiness_begin(&lone.node->readiness, INIT_LOCAL, true);
	remembered_activate(&lone.node->members);
	node_tick(lone.node, now());
	for (unsigned i = 2; i <= LONE_MEMBER_COUNT; i++)
		sample_join(lone.node, i, now());
	lone_flush();
}

void
lone_set_up(void)
{
	lone = (struct lone){.settings = sample_settings(1)};
	lone.settings.keeps = true;
	rows_init(&disk);
	start();
}

void
lone_tear_down(void)
{
	node_check(lone.node);
	node_free(lone.node);
	rows_fini(&disk);
}

void
lone_cut_power(void)
{
	node_free(lone.node);
	lone.settings.identity.start += 1000;
	start();
}

/* --- state --- */

struct voter_list
lone_list(uint64_t lineage, uint64_t epoch, const char *members)
{
	struct voter_list list = {.id = {lineage, epoch}};

	for (; *members != '\0'; members++) {
		unsigned number = (unsigned)(*members - '0');

		list.voters[list.count++] = (struct voter){sample_short_id(number),
			number == 1 ? lone.node->quorum.voters.vote : number};
	}
	return list;
}

struct member *
lone_member(unsigned number)
{
	return members_find(&lone.node->members, sample_short_id(number));
}

struct list_id
lone_list_id(void)
{
	return lone.node->quorum.voters.list.id;
}

void
lone_report(unsigned from, struct voter_list list)
{
	const struct message report = {
		.type = MESSAGE_VOTERS,
		.voters = {.has_quorum = true,
			.candidacy = CANDIDACY_READY,
			.vote = from,
			.list = list},
	};

	lone_tell(from, report);
}

void
lone_set_voters(const char *members)
{
	lone_report(2, lone_list(LONE_LINEAGE, lone_list_id().epoch + 1, members));
	lone_run_ms(1);
	lone_flush();
}

void
lone_depart(unsigned number, enum member_claim claim)
{
	struct member_info info = sample_info(number);
	struct member_space space;
	struct record_view view;

	info.claim = claim;
	view = sample_member(stamp_at_ms(lone.ms + 1), number, &info, &space);
	view.life_ms = view.left_ms = 60 * SECOND_MS;
	sample_tell_record(lone.node, 2, &view, now());
}

uint64_t
lone_ballot(unsigned number)
{
	return stamp_at_ms(number);
}

struct version
lone_store(unsigned ballot, const char *value)
{
	uint64_t stamp = lone_ballot(ballot);
	struct record_view view = value != NULL ? sample_shared(2, stamp, "key", value)
						: sample_deleted(stamp, "key");

	sample_tell_record(lone.node, 2, &view, now());
	end_turn();
	return lone_version();
}

struct version
lone_version(void)
{
	return promises_look(&lone.node->store, LONE_KEY);
}

/* --- the node as a voter --- */

enum promise_answer
lone_propose(unsigned from, struct settle_request request)
{
	request.key = LONE_KEY;
	request.ballot = from;
	request.life_ms = PROMISE_LIFE_MS;
	if (request.list.epoch == 0)
		request.list = lone_list_id();
	lone_tell(from, (struct message){.type = MESSAGE_PROPOSE, .settle = request});
	ck_assert_int_eq(lone.response.type, MESSAGE_VOTE);
	return lone.response.promise.answer;
}

enum promise_answer
lone_ask(unsigned from, enum settle_step step, unsigned ballot)
{
	struct settle_request request = {
		.step = step,
		.proposal = lone_ballot(ballot),
		.is_blind = step == SETTLE_ASK,
		.fingerprint = lone.node->store.fingerprint,
	};

	if (step != SETTLE_ASK && step != SETTLE_LOCK && step != SETTLE_RELEASE) {
		request.stamp = request.proposal;
		request.hash =
			lone_version().stamp == request.stamp ? lone_version().hash : 1;
	}
	return lone_propose(from, request);
}

struct message
lone_change_request(enum change_step step, unsigned ballot)
{
	struct list_id old = lone_list_id();

	return (struct message){
		.type = MESSAGE_CHANGE,
		.change = {.step = step,
			.ballot = lone_ballot(ballot),
			.list = old,
			.next = lone_list(old.lineage, old.epoch + 1, "123")},
	};
}

enum change_result
lone_send_change(unsigned from, struct message request)
{
	lone_tell(from, request);
	ck_assert_int_eq(lone.response.type, MESSAGE_CHANGED);
	return lone.response.change.result;
}

enum change_result
lone_change(unsigned from, enum change_step step, unsigned ballot)
{
	return lone_send_change(from, lone_change_request(step, ballot));
}

struct lease_view
lone_lease(unsigned holder, unsigned ballot)
{
	return (struct lease_view){
		.id = {lease_key_of(LONE_KEY), lone_ballot(ballot)},
		.token = lone_ballot(ballot),
		.holder = sample_start(holder),
		.left_ms = LOCK_LIFE_MS,
	};
}

/* --- the node as a proposer --- */

struct settling *
lone_begin(struct settle settle)
{
	struct settling *settling;

	for (unsigned i = 2; !lone.is_deaf && i <= LONE_MEMBER_COUNT; i++)
		if (lone_member(i) != NULL)
			lone_member(i)->heard_us = now().mono_us;
	settle.write.key = LONE_KEY;
	ck_assert_int_eq(node_settle(lone.node, &settle, now(), &settling), ERR_OK);
	end_turn();
	return settling;
}

bool
lone_is_done(const struct settling *settling)
{
	return node_settled(lone.node, settling).is_done;
}

struct message
lone_vote(unsigned from, enum settle_step step)
{
	const struct message *request = &lone.proposals[from][step];

	ck_assert_msg(request->type != 0, "n%u was not asked for step %d", from, step);
	return (struct message){
		.type = MESSAGE_VOTE,
		.promise = {.ballot = request->settle.ballot,
			.round = request->settle.round,
			.answer = PROMISE_GIVEN,
			.is_vote = true},
	};
}

void
lone_agree(const char *members, enum settle_step step)
{
	for (; *members != '\0'; members++) {
		unsigned from = (unsigned)(*members - '0');

		lone_tell(from, lone_vote(from, step));
	}
}
