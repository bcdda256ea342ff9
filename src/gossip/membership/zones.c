/* SPDX-License-Identifier: MIT */
#include "gossip/membership/zones.h"

#include <assert.h>

#include "base/backoff.h"
#include "base/bytes.h"
#include "base/prng.h"
#include "gossip/membership/distance.h"
#include "gossip/settings.h"
#include "gossip/types.h"

/* What is measured while this node is so late itself says nothing about distance. */
#define BUSY_US (5 * MS_US)

/* Members that are measured at a time, beside as many as are measured already. */
#define MEASURE_COUNT 4

/* How many members are measured at most to find the first that is near. */
#define FIRST_COUNT_MAX 60

/* A single far member may be a host that is always busy. */
#define FAR_COUNT 2

/* A search takes so many rounds at most. */
#define ROUND_COUNT_MAX 12

/* After a search has failed, the next ones measure only in one of so many rounds. They
 * will probably fail too, and should not dominate the traffic of an idle node. */
#define RETRY_ROUND_COUNT 10

/* The time until the next search. It doubles with each one. */
#define REST_US (15 * SECOND_US)
#define REST_MAX_US (3600 * SECOND_US)

/* How often a node looks whether its zone is still right. */
#define REVIEW_US (60 * SECOND_US)

static bool
is_measured(const struct member *member)
{
	return member->zone[0] == ZONE_MEASURED;
}

static bool
is_configured(const struct member *member)
{
	return member->zone[0] != '\0' && !is_measured(member);
}

/* --- the zones that there are --- */

/* What the live members without a configured zone have, and who of them is near. */
struct survey {
	const struct member *beyond; /* one with a measured zone that is not near; NULL
					for none */
	const char *near_zone;       /* the first measured zone of a near member */
	const struct member *first;  /* the near member with the smallest id, this node
					included */
	bool has_company;            /* this node: some near member is in its zone, */
	bool has_strayed;            /* and some far one */
	bool is_alone;               /* nobody is near */
};

static void
survey_member(struct survey *survey, const struct members *members,
	const struct member *member)
{
	bool is_near = member_is_near(member);

	survey->has_company |= is_near && members_share_zone(members, member);
	survey->has_strayed |=
		member_is_far(member) && members_share_zone(members, member);
	survey->is_alone &= !is_near;
	if (is_near && member->short_id < survey->first->short_id)
		survey->first = member;
	if (is_measured(member) && !is_near &&
		(survey->beyond == NULL || member_is_far(member)))
		survey->beyond = member;
	if (is_measured(member) && is_near &&
		(survey->near_zone == NULL ||
			strcmp(member->zone, survey->near_zone) < 0))
		survey->near_zone = member->zone;
}

static struct survey
survey_all(const struct members *members)
{
	struct survey survey = {.first = members->self, .is_alone = true};

	for (size_t i = 0; i < members->live_count; i++)
		if (members->live[i] != members->self &&
			!is_configured(members->live[i]))
			survey_member(&survey, members, members->live[i]);
	return survey;
}

/* Nodes that change at the same time do so again at different ones. */
static void
rest(struct zones *zones, struct now now)
{
	uint64_t rest_us = backoff_us(REST_US, REST_MAX_US, zones->rest_count++);

	zones->round_count = 0;
	zones->look_at_us =
		now.mono_us + rest_us + prng_below(zones->probes->prng, rest_us);
}

static void
take(struct zones *zones, struct bytes zone, struct now now)
{
	rest(zones, now);
	zones->has_failed = false;
	zones->look_at_us += REVIEW_US;
	self_set_zone(zones->self, zone, now);
}

/* Looks whether this node is still in the right zone. */
static void
review(struct zones *zones, struct now now)
{
	struct survey survey = survey_all(zones->members);
	const char *zone = zones->members->self->zone;

	zones->look_at_us = now.mono_us + REVIEW_US;
	if (survey.near_zone != NULL &&
		(!survey.has_company || strcmp(survey.near_zone, zone) < 0))
		take(zones, bytes_of_string(survey.near_zone), now);
	else if (!survey.has_company && (survey.has_strayed || !survey.is_alone))
		take(zones, bytes_of_string(""), now);
}

/* --- looking for one --- */

/* Finds the members without a configured zone that have the smallest ids. */
static size_t
find_first(const struct members *members, const struct member *first[FIRST_COUNT_MAX])
{
	size_t count = 0;

	for (size_t i = 0; i < members->live_count; i++) {
		const struct member *member = members->live[i];
		size_t place = count;

		if (member->state != MEMBER_ALIVE || is_configured(member))
			continue;
		while (place > 0 && member->short_id < first[place - 1]->short_id)
			place--;
		if (place == FIRST_COUNT_MAX)
			continue;
		count += count < FIRST_COUNT_MAX;
		for (size_t j = count - 1; j > place; j--)
			first[j] = first[j - 1];
		first[place] = member;
	}
	return count;
}

/* Whether the member is far. Measures it until that is known. */
static bool
look_at(const struct zones *zones, const struct member *member, struct now now)
{
	assert(member != zones->members->self);
	if (!member_is_located(member))
		probes_start(zones->probes, PROBE_MEASURE, member, now.mono_us);
	return member_is_far(member);
}

struct search {
	size_t far_count;
	bool is_certain; /* nobody with a smaller id than survey.first is near */
};

/* Looks at the members with the smallest ids: some in any case, and so many that the
 * first near one is found. */
static struct search
look_at_first(const struct zones *zones, const struct survey *survey, struct now now)
{
	const struct member *first[FIRST_COUNT_MAX];
	size_t count = find_first(zones->members, first);
	size_t left = MEASURE_COUNT;
	struct search search = {.is_certain = true};

	for (size_t i = 0; i < count && left > 0; i++) {
		const struct member *member = first[i];
		bool matters = member->short_id < survey->first->short_id;

		if (i >= MEASURE_COUNT && !matters && !survey->is_alone)
			break;
		if (member == zones->members->self)
			continue;
		search.far_count += look_at(zones, member, now);
		if (member_is_located(member)) {
			left++;
			continue;
		}
		left--;
		search.is_certain &= !matters;
	}
	if (survey->beyond != NULL && look_at(zones, survey->beyond, now))
		search.far_count = FAR_COUNT;
	return search;
}

static void
found(struct zones *zones, const struct member *founder, struct now now)
{
	char zone[1 + NODE_NAME_LEN_MAX + 1] = {ZONE_MEASURED};
	size_t len = strlen(founder->name);

	assert(len <= NODE_NAME_LEN_MAX);
	memcpy(zone + 1, founder->name, len + 1);
	len++;
	/* The longest names lose their last character, which may have several bytes. */
	if (len > NODE_NAME_LEN_MAX)
		do
			len--;
		while (((unsigned char)zone[len] & 0xc0) == 0x80);
	take(zones, bytes_of(zone, len), now);
}

static void
look_for_zone(struct zones *zones, struct now now)
{
	struct survey survey = survey_all(zones->members);
	struct search search;
	bool is_over;

	if (survey.near_zone != NULL) {
		take(zones, bytes_of_string(survey.near_zone), now);
		return;
	}
	if (zones->skip_count > 0) {
		zones->skip_count--;
		return;
	}
	zones->skip_count = zones->has_failed ? RETRY_ROUND_COUNT - 1 : 0;
	search = look_at_first(zones, &survey, now);
	is_over = ++zones->round_count == ROUND_COUNT_MAX;
	if (search.far_count >= FAR_COUNT && !survey.is_alone &&
		(search.is_certain || is_over)) {
		found(zones, survey.first, now);
	} else if (is_over) {
		zones->has_failed = true;
		rest(zones, now);
	}
}

/* Whether a neighbour may be far, or somebody has a measured zone. */
static bool
is_in_doubt(const struct zones *zones)
{
	for (size_t i = 0; i < zones->overlay->count; i++)
		if (member_may_be_far(zones->overlay->neighbours[i].member))
			return true;
	return zones->members->has_measured_zones;
}

/* --- when --- */

void
zones_restore(struct zones *zones, struct bytes zone, struct now now)
{
	if (zones->members->self->zone[0] == '\0' && zone.len != 0 &&
		zone.data[0] == ZONE_MEASURED)
		self_set_zone(zones->self, zone, now);
}

void
zones_on_round(struct zones *zones, uint64_t late_us, struct now now)
{
	const struct member *self = zones->members->self;

	if (now.mono_us < zones->look_at_us || !member_is_live(self) ||
		is_configured(self))
		return;
	if (is_measured(self))
		review(zones, now);
	else if (late_us < BUSY_US && is_in_doubt(zones))
		look_for_zone(zones, now);
}
