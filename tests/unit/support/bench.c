/* SPDX-License-Identifier: MIT */
#include "bench.h"

#include <check.h>

#include "gossip/membership/members.h"
#include "gossip/membership/overlay.h"
#include "gossip/node.h"
#include "gossip/request.h"
#include "gossip/state/store.h"

void
bench_init(struct bench *bench, const struct settings *settings)
{
	struct settings usual = sample_settings(1);

	bench->time_us = 0;
	bench->node =
		sample_node(settings == NULL ? &usual : settings, bench_now(bench));
	bench_take(bench);
}

void
bench_fini(struct bench *bench)
{
	node_check(bench->node);
	node_free(bench->node);
}

struct now
bench_now(const struct bench *bench)
{
	return at_us(bench->time_us);
}

void
bench_join_up_to(struct bench *bench, unsigned last)
{
	for (unsigned i = 2; i <= last; i++)
		sample_join(bench->node, i, bench_now(bench));
}

struct member *
bench_member(const struct bench *bench, unsigned number)
{
	return members_find(&bench->node->members, sample_short_id(number));
}

void
bench_bury(struct bench *bench, unsigned number, enum member_state state)
{
	member_set_state(&bench->node->members, bench_member(bench, number), state);
	overlay_remove(&bench->node->overlay, bench_member(bench, number));
}

void
bench_take(struct bench *bench)
{
	sent_take(&bench->sent, bench->node);
}

void
bench_pass_us(struct bench *bench, uint64_t us)
{
	bench->time_us += us;
	node_tick(bench->node, bench_now(bench));
	bench_take(bench);
}

void
bench_tell(struct bench *bench, unsigned from, const struct message *message)
{
	sample_tell(bench->node, from, message, bench_now(bench));
	bench_take(bench);
}

void
bench_tell_record(struct bench *bench, unsigned from, const struct record_view *view)
{
	sample_tell_record(bench->node, from, view, bench_now(bench));
	bench_take(bench);
}

void
bench_tell_hash(
	struct bench *bench, unsigned from, enum message_type type, uint64_t hash)
{
	uint8_t bytes[sizeof(hash)];
	struct message message = {.type = type, .hashes = hash_list_of(bytes)};

	hash_list_add(&message.hashes, hash);
	bench_tell(bench, from, &message);
}

uint32_t
bench_accept(const struct bench *bench, unsigned from)
{
	struct address address = sample_address(from);
	uint32_t stream = 0;

	ck_assert_int_eq(
		node_stream_accept(bench->node, &address, bench_now(bench), &stream),
		ERR_OK);
	return stream;
}

struct record_view
bench_write(
	const struct bench *bench, unsigned writer, const char *key, const char *value)
{
	return sample_shared(writer, bench_now(bench).wall_ms << 16, key, value);
}

uint64_t
bench_hash(const struct bench *bench, const struct record_view *view)
{
	return store_hash(&bench->node->store, view);
}

uint64_t
bench_set(struct bench *bench, const char *key, const char *value)
{
	struct write write = {
		.key = bytes_of_string(key),
		.value = bytes_of_string(value),
	};

	ck_assert_int_eq(node_set(bench->node, &write, bench_now(bench), NULL), ERR_OK);
	bench_take(bench);
	return store_find(&bench->node->store, SPACE_KEYS, write.key)->hash;
}
