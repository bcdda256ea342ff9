/* SPDX-License-Identifier: MIT */
#include "roster_bench.h"

struct bench bench;
struct sent *sent = &bench.sent;
struct roster *roster;

void
set_up_with(const struct settings *settings)
{
	bench_init(&bench, settings);
	bench.node->probes.round_at_us = UINT64_MAX;
	bench_join_up_to(&bench, 1 + OTHER_COUNT);
	bench_take(&bench);
	roster = &bench.node->roster;
}

void
set_up(void)
{
	set_up_with(NULL);
}

void
tear_down(void)
{
	bench_fini(&bench);
}

enum member_state
state_of(unsigned number)
{
	return bench_member(&bench, number)->state;
}

static uint64_t
life_of(enum member_claim claim)
{
	switch (claim) {
	case CLAIM_ALIVE:
		break;
	case CLAIM_DEAD:
		return bench.node->settings.forget_after_ms;
	case CLAIM_LEFT:
		return 3600 * SECOND_MS;
	}
	return 0;
}

/* A death is told with the stamp above that of the last word that is held, and the
 * member itself speaks a while later. */
static uint64_t
next_stamp(unsigned about, enum member_claim claim)
{
	const struct record *held =
		bench_member(&bench, about) == NULL ? NULL : held_record(about);

	if (held == NULL)
		return bench_now(&bench).wall_ms << 16;
	return held->stamp + (claim == CLAIM_DEAD ? 1 : 1 << 16);
}

void
hear_at(struct word word, unsigned at)
{
	struct member_space space;
	struct member_info info = sample_info(word.about);
	uint64_t stamp =
		word.stamp == 0 ? next_stamp(word.about, word.claim) : word.stamp;
	struct message message = {.type = MESSAGE_GIVE};
	struct record_view view;

	info.claim = word.claim;
	info.address = sample_address(at);
	if (word.start != 0)
		info.start = word.start;
	if (word.level != 0)
		info.features = word.level;
	if (word.zone != NULL)
		info.zone = bytes_of_string(word.zone);
	view = sample_member(stamp, word.about, &info, &space);
	view.life_ms = life_of(word.claim);
	view.left_ms = view.life_ms - word.age_ms;
	message.record.view = view;
	if (word.is_read)
		bench_tell(&bench, 6, &message);
	else
		bench_tell_record(&bench, 6, &view);
}

void
hear(struct word word)
{
	hear_at(word, word.about);
}

void
hear_alive(unsigned about)
{
	hear((struct word){.about = about, .claim = CLAIM_ALIVE});
}

void
hear_restart(unsigned about)
{
	hear((struct word){
		.about = about,
		.claim = CLAIM_ALIVE,
		.start = bench_member(&bench, about)->start + 1,
	});
}

void
hear_death(unsigned about)
{
	hear((struct word){.about = about, .claim = CLAIM_DEAD});
}

void
read_death(unsigned about)
{
	hear((struct word){.about = about, .claim = CLAIM_DEAD, .is_read = true});
}

size_t
notices(enum notice_kind kind, const char *member)
{
	return sent_notice_count(sent, kind, member);
}

const struct record *
held_record(unsigned number)
{
	const struct member *member = bench_member(&bench, number);

	return store_find(
		&bench.node->store, SPACE_MEMBERS, bytes_of(member->id, NODE_ID_SIZE));
}

static struct member_info
read_info(struct bytes value)
{
	struct member_info info;

	ck_assert_int_eq(member_info_read(value, &info), ERR_OK);
	return info;
}

struct member_info
held(unsigned number)
{
	return read_info(record_value(held_record(number)));
}

struct member_info
told(unsigned to)
{
	return read_info(sent_message(sent, MESSAGE_RECORD, to).record.view.value);
}
