/* SPDX-License-Identifier: MIT */
#include "gossip/settle/voters.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#include "base/bytes.h"
#include "base/now.h"
#include "base/pack.h"
#include "base/prng.h"
#include "gossip/membership/distance.h"
#include "gossip/membership/members.h"
#include "gossip/membership/remembered.h"
#include "gossip/membership/roster.h"
#include "gossip/membership/self.h"
#include "gossip/settle/impairment.h"
#include "gossip/state/readiness.h"
#include "wire/limits.h"
#include "wire/member_info.h"

/* The leaders of rival lists address each other's voters every second, plus two round
 * trips. */
#define RIVAL_US (2500 * MS_US)

/* Two lists may coexist for days, if one of them lacks a majority. */
#define COMPARE_INTERVAL_US (20 * SECOND_US)

/* Lineages are timestamps, so that the older one wins a merge. These bits are random.
 */
#define LINEAGE_RANDOM_MASK ((UINT64_C(1) << 24) - 1)

static uint64_t
now_us(const struct voters *voters)
{
	return voters->host->now->mono_us;
}

static uint64_t
self_id(const struct voters *voters)
{
	return voters->host->members->self->short_id;
}

void
voters_save(struct voters *voters)
{
	voters->change = post_note_row(voters->post, bytes_of_string(VOTERS_ROW_KEY));
}

/* --- the vote --- */

static void
thaw(struct voters *voters)
{
	voters->accepted_ballot = 0;
	voters->accepted = (struct voter_list){0};
	voters->frozen_by = 0;
	voters->overrun_count = 0;
	voters->frozen_until_us = 0;
}

static void
draw_vote(struct voters *voters)
{
	voters->owner = self_id(voters);
	voters->vote = prng_next(voters->host->prng) | 1;
	voters->frozen_until_us = 0;
	voters->version++;
}

void
voters_init(struct voters *voters, const struct quorum_host *host, struct post *post)
{
	*voters = (struct voters){.host = host, .post = post};
	draw_vote(voters);
	voters_save(voters);
}

static void
update_seats(struct voters *voters)
{
	for (size_t i = 0; i < voters->list.count; i++) {
		const struct voter *voter = &voters->list.voters[i];
		const struct member *member =
			members_find(voters->host->members, voter->member);
		struct voter_seat *seat = &voters->seats[i];

		if (voters_is_usable(voters, voter))
			seat->absent_us = 0;
		else if (seat->absent_us == 0)
			seat->absent_us = now_us(voters);
		if (member == NULL || seat->name[0] != '\0')
			continue;
		snprintf(seat->name, sizeof(seat->name), "%s", member->name);
		voters_save(voters);
	}
}

void
voters_update(struct voters *voters)
{
	if (voters->host->self->has_clone || voters->owner != self_id(voters)) {
		voters->host->self->has_clone = false;
		draw_vote(voters);
		voters_save(voters);
	}
	update_seats(voters);
}

bool
voters_has_vote(const struct voters *voters, const struct voter_list *list)
{
	const struct voter *voter = voter_list_find(list, self_id(voters));

	return voter != NULL && voter->vote == voters->vote &&
	       !voters->host->self->has_clone;
}

enum candidacy
voters_candidacy(const struct voters *voters)
{
	const struct quorum_host *host = voters->host;

	if (!host->settings->keeps || host->settings->voter_role == VOTER_ROLE_NEVER)
		return CANDIDACY_NEVER;
	return readiness_is_synced(host->readiness) && !host->self->is_leaving &&
			       !voters->post->is_failing
		       ? CANDIDACY_READY
		       : CANDIDACY_LATER;
}

bool
voters_is_frozen(const struct voters *voters)
{
	return voters->accepted_ballot != 0 || now_us(voters) < voters->frozen_until_us;
}

bool
voters_is_sealed(const struct voters *voters)
{
	return voters->accepted_ballot != 0 ||
	       (voters->is_sealed && voters_is_frozen(voters));
}

/* --- the others --- */

bool
voters_are_mixed(struct voters *voters)
{
	const struct quorum_host *host = voters->host;

	if (voters->mixed_version != host->members->version)
		voters->is_mixed =
			roster_feature_level(host->roster) < WIRE_FEATURES_VOTERS;
	voters->mixed_version = host->members->version;
	return voters->is_mixed;
}

bool
voters_has_rival(const struct voters *voters)
{
	return now_us(voters) < voters->rival_until_us &&
	       voters->rival.id.lineage != voters->list.id.lineage &&
	       !voters_is_retired(voters, voters->rival.id);
}

bool
voters_rival_succeeds(const struct voters *voters, struct list_id id)
{
	return voters_has_rival(voters) && (voters->rival.id.lineage == id.lineage ||
						   voters_is_retired(voters, id));
}

bool
voters_is_retired(const struct voters *voters, struct list_id id)
{
	for (size_t i = 0; i < voters->retired_count; i++)
		if (voters->retired[i].lineage == id.lineage &&
			voters->retired[i].epoch >= id.epoch)
			return true;
	return false;
}

/* A peer that is still remembered has only expired. */
bool
voters_is_forgotten(const struct voters *voters, uint64_t member)
{
	const struct members *members = voters->host->members;
	const struct remembered *list = &members->remembered;

	for (size_t i = 0; i < list->count; i++)
		if (short_id_of(list->peers[i].id) == member &&
			list->peers[i].state == PEER_MISSING)
			return false;
	return members_find(members, member) == NULL;
}

enum voter_state
voters_state_of(const struct voters *voters, const struct voter *voter)
{
	const struct member *member =
		members_find(voters->host->members, voter->member);
	const struct voter *listed = voter_list_find(&voters->list, voter->member);

	if (member == NULL || !member_is_live(member))
		return VOTER_ABSENT;
	if (member == voters->host->members->self)
		return voter->vote == voters->vote ? VOTER_PRESENT : VOTER_VOID;
	return listed != NULL && listed->vote == voter->vote &&
			       voters->is_void[listed - voters->list.voters]
		       ? VOTER_VOID
		       : VOTER_PRESENT;
}

size_t
voters_present_count(const struct voters *voters, const struct voter_list *list)
{
	size_t count = 0;

	for (size_t i = 0; i < list->count; i++)
		count += voters_state_of(voters, &list->voters[i]) == VOTER_PRESENT;
	return count;
}

size_t
voters_reachable_count(const struct voters *voters)
{
	size_t count = 0;

	for (size_t i = 0; i < voters->list.count; i++)
		count += !voters->is_foreign[i] &&
			 voters_state_of(voters, &voters->list.voters[i]) !=
				 VOTER_ABSENT;
	return count;
}

bool
voters_have_majority(const struct voters *voters, const struct voter_list *list)
{
	return voters_present_count(voters, list) >= voter_list_majority(list);
}

uint64_t
voters_round_trip_us(const struct voters *voters)
{
	uint64_t longest_us = 0;

	for (size_t i = 0; i < voters->list.count; i++) {
		const struct member *member = members_find(
			voters->host->members, voters->list.voters[i].member);

		if (member != NULL && member_is_live(member) &&
			member->rtt_us > longest_us)
			longest_us = member->rtt_us;
	}
	return longest_us < RESPONSE_TIME_MAX_US ? longest_us : RESPONSE_TIME_MAX_US;
}

void
voters_note_vote(struct voters *voters, uint64_t member, bool is_valid)
{
	const struct voter *voter = voter_list_find(&voters->list, member);

	if (voter == NULL || voters->is_void[voter - voters->list.voters] != is_valid)
		return;
	voters->is_void[voter - voters->list.voters] = !is_valid;
	voters->version++;
}

/* --- new lists --- */

static void
adopt(struct voters *voters, const struct voter_list *list)
{
	struct voter_seat seats[WIRE_VOTER_COUNT_MAX] = {0};

	for (size_t i = 0; i < list->count; i++) {
		const struct voter *old =
			voter_list_find(&voters->list, list->voters[i].member);

		if (old != NULL)
			seats[i] = voters->seats[old - voters->list.voters];
	}
	memcpy(voters->seats, seats, sizeof(seats));
	memset(voters->is_void, 0, sizeof(voters->is_void));
	memset(voters->is_foreign, 0, sizeof(voters->is_foreign));
	voters->list = *list;
	voters->nominated_until_us = 0;
	voters->version++;
	thaw(voters);
	update_seats(voters);
	voters_save(voters);
}

struct list_id
voters_new_lineage(const struct voters *voters, uint64_t ballot)
{
	return (struct list_id){
		(ballot | LINEAGE_RANDOM_MASK) -
			prng_below(voters->host->prng, LINEAGE_RANDOM_MASK),
		1};
}

struct voter_list
voters_list_of_self(const struct voters *voters)
{
	return (struct voter_list){
		.count = 1, .voters = {{self_id(voters), voters->vote}}};
}

void
voters_found(struct voters *voters, uint64_t ballot)
{
	struct voter_list list = voters_list_of_self(voters);

	list.id = voters_new_lineage(voters, ballot);
	adopt(voters, &list);
}

static void
retire(struct voters *voters, struct list_id id)
{
	size_t i = 0;

	if (id.epoch == 0 || voters_is_retired(voters, id))
		return;
	while (i < voters->retired_count && voters->retired[i].lineage != id.lineage)
		i++;
	if (i == WIRE_RETIRED_COUNT_MAX)
		memmove(voters->retired, voters->retired + 1,
			--i * sizeof(*voters->retired));
	else if (i == voters->retired_count)
		voters->retired_count++;
	voters->retired[i] = id;
	voters->version++;
	voters_save(voters);
}

/* A message may be late. If its older lineages displaced those that this node has
 * retired since, the node could adopt one of them again. */
static bool
is_worth_retiring(const struct voters *voters, uint64_t lineage)
{
	for (size_t i = 0; i < voters->retired_count; i++)
		if (voters->retired[i].lineage == lineage)
			return true;
	return voters->retired_count < WIRE_RETIRED_COUNT_MAX ||
	       lineage == voters->list.id.lineage ||
	       lineage == voters->accepted.id.lineage ||
	       (lineage == voters->rival.id.lineage && voters_has_rival(voters));
}

static bool
knows_a_voter(const struct voters *voters, const struct voter_list *list)
{
	for (size_t i = 0; i < list->count; i++)
		if (members_find(voters->host->members, list->voters[i].member) != NULL)
			return true;
	return false;
}

/* Whether a majority of the voters belongs to other lineages. */
static bool
is_abandoned(const struct voters *voters)
{
	size_t loyal_count = 0;

	for (size_t i = 0; i < voters->list.count; i++)
		loyal_count += !voters->is_foreign[i];
	return loyal_count < voter_list_majority(&voters->list);
}

static bool
replaces(const struct voters *voters, const struct voter_list *list)
{
	struct list_id own = voters->list.id;

	if (list->id.lineage == own.lineage)
		return list->id.epoch > own.epoch;
	if (list->id.epoch == 0 || voters_is_retired(voters, list->id))
		return false;
	if (voters->list.count == 0 || voters_is_retired(voters, own) ||
		is_abandoned(voters))
		return true;
	/* As on a host that was off while its cluster was rebuilt. */
	return !knows_a_voter(voters, &voters->list) && knows_a_voter(voters, list);
}

void
voters_learn(struct voters *voters, const struct voter_list *list)
{
	if (replaces(voters, list))
		adopt(voters, list);
}

void
voters_succeed(struct voters *voters, struct list_id old, const struct voter_list *next)
{
	if (old.lineage != next->id.lineage)
		retire(voters, old);
	voters_learn(voters, next);
}

void
voters_tell(struct voters *voters, uint64_t member, bool wants_reply)
{
	const struct voter_list *list = &voters->list;
	struct message message = {
		.type = MESSAGE_VOTERS,
		.voters = {.wants_reply = wants_reply,
			.has_quorum = voter_list_find(list, self_id(voters)) != NULL &&
				      voters_have_majority(voters, list),
			.candidacy = voters_candidacy(voters),
			.vote = voters->vote,
			.list = *list,
			.retired_count = voters->retired_count},
	};

	memcpy(message.voters.retired, voters->retired, sizeof(voters->retired));
	post_send(voters->post, member, &message);
}

void
voters_compare(struct voters *voters, const struct member *member)
{
	if (now_us(voters) < voters->compare_at_us || !member_is_live(member))
		return;
	voters->compare_at_us = now_us(voters) + COMPARE_INTERVAL_US;
	voters_tell(voters, member->short_id, true);
}

static bool
is_behind(const struct voters *voters, struct list_id id)
{
	struct list_id own = voters->list.id;

	if (id.lineage == own.lineage)
		return id.epoch < own.epoch;
	return own.epoch != 0 && !voters_is_retired(voters, own) &&
	       (id.epoch == 0 || voters_is_retired(voters, id));
}

void
voters_receive(struct voters *voters, uint64_t member, const struct message *message)
{
	const struct voter_list *theirs = &message->voters.list;
	const struct voter *voter = voter_list_find(&voters->list, member);
	bool is_rival;

	for (size_t i = 0; i < message->voters.retired_count; i++)
		if (is_worth_retiring(voters, message->voters.retired[i].lineage))
			retire(voters, message->voters.retired[i]);
	is_rival = theirs->id.lineage != voters->list.id.lineage &&
		   theirs->id.epoch != 0 && !voters_is_retired(voters, theirs->id);
	if (voter != NULL)
		voters->is_foreign[voter - voters->list.voters] = is_rival;
	if (is_rival && message->voters.has_quorum) {
		voters->rival = *theirs;
		voters->rival_until_us = now_us(voters) + RIVAL_US +
					 members_response_time_us(voters->host->members,
						 NULL, now_us(voters));
		voters->version++;
	}
	voters_learn(voters, theirs);
	voter = voter_list_find(&voters->list, member);
	if (voter != NULL)
		voters_note_vote(voters, member,
			voter->vote == message->voters.vote &&
				!voters->is_foreign[voter - voters->list.voters]);
	if (message->voters.wants_reply || is_behind(voters, theirs->id))
		voters_tell(voters, member, false);
}

/* --- the row --- */

void
voters_fill_row(struct voters *voters, struct row *row)
{
	struct writer writer = writer_of(voters->row_value, sizeof(voters->row_value));

	write_u64(&writer, voters->owner);
	write_u64(&writer, voters->vote);
	write_u64(&writer, voters->ceiling);
	write_u64(&writer, voters->promised);
	write_u64(&writer, voters->accepted_ballot);
	voter_list_write(&writer, &voters->accepted);
	voter_list_write(&writer, &voters->list);
	for (size_t i = 0; i < voters->list.count; i++)
		write_blob(&writer, bytes_of_string(voters->seats[i].name));
	write_varint(&writer, voters->retired_count);
	for (size_t i = 0; i < voters->retired_count; i++)
		list_id_write(&writer, voters->retired[i]);
	assert(!writer.failed);
	row->removed = false;
	row->value = writer_bytes(&writer);
}

enum err
voters_restore(struct voters *voters, const struct row *row)
{
	struct reader reader = reader_of(row->value);
	uint64_t owner = read_u64(&reader);
	uint64_t vote = read_u64(&reader);

	voters->is_restored = true;
	voters->ceiling = read_u64(&reader);
	voters->promised = read_u64(&reader);
	voters->accepted_ballot = read_u64(&reader);
	voter_list_read(&reader, &voters->accepted);
	voter_list_read(&reader, &voters->list);
	/* An image may be started in another cluster. Its first sync brings the list.
	 */
	if (owner != voters->owner) {
		voters->was_single = voters->list.id.epoch == 1 &&
				     voters->list.count == 1 &&
				     voters->list.voters[0].member == owner &&
				     voters->accepted_ballot == 0;
		voters->list = (struct voter_list){};
		voters->promised = 0;
		thaw(voters);
		return reader.failed ? ERR_MALFORMED : ERR_OK;
	}
	if (vote != 0 && !voters->host->settings->has_lost_writes)
		voters->vote = vote;
	for (size_t i = 0; i < voters->list.count; i++) {
		struct bytes name = read_blob(&reader, NODE_NAME_LEN_MAX);

		if (name.len > 0)
			memcpy(voters->seats[i].name, name.data, name.len);
	}
	voters->retired_count =
		(size_t)read_varint_max(&reader, WIRE_RETIRED_COUNT_MAX);
	for (size_t i = 0; i < voters->retired_count; i++)
		voters->retired[i] = list_id_read(&reader);
	return reader.failed ? ERR_MALFORMED : ERR_OK;
}
