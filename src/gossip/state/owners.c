/* SPDX-License-Identifier: MIT */
#include "gossip/state/owners.h"

#include <assert.h>
#include <stdlib.h>

#include "base/mem.h"

void
owners_init(struct owners *owners)
{
	table_init(&owners->by_id);
	TAILQ_INIT(&owners->changed);
}

void
owners_fini(struct owners *owners)
{
	table_fini_values(&owners->by_id);
}

struct owner *
owners_find(const struct owners *owners, uint64_t id)
{
	return table_find(&owners->by_id, id);
}

static void
note_change(struct owners *owners, struct owner *owner)
{
	assert(owner->has_changed || owner->next == NULL);
	owner->next = LIST_FIRST(&owner->records);
	if (!owner->has_changed)
		TAILQ_INSERT_TAIL(&owners->changed, owner, changed_entry);
	owner->has_changed = true;
}

static void
follow_claims(struct owners *owners, struct owner *owner)
{
	bool is_live = owner->live_claim_count != 0;
	bool is_over = owner->claim_count == 0 && owner->id != owners->leaver;

	if (owner->is_live != is_live || owner->is_over != is_over)
		note_change(owners, owner);
	owner->is_live = is_live;
	owner->is_over = is_over;
}

static void
add_claim(struct owners *owners, uint64_t id, bool is_live)
{
	struct owner *owner = owners_find(owners, id);

	if (owner == NULL) {
		owner = mem_new(sizeof(*owner));
		owner->id = id;
		LIST_INIT(&owner->records);
		table_put(&owners->by_id, id, owner);
	}
	owner->claim_count++;
	owner->live_claim_count += is_live;
	follow_claims(owners, owner);
}

static void
remove_claim(struct owners *owners, uint64_t id, bool is_live)
{
	struct owner *owner = owners_find(owners, id);

	assert(owner != NULL && owner->claim_count > 0);
	owner->claim_count--;
	owner->live_claim_count -= is_live;
	follow_claims(owners, owner);
}

/* The new record counts first, so that an owner that both name does not end. */
void
owners_update(struct owners *owners, struct owner_claim before, struct owner_claim now)
{
	assert(before.start == 0 || now.start == 0 || before.node == now.node);
	if (now.start != 0) {
		add_claim(owners, now.node, now.is_live);
		add_claim(owners, now.start, now.is_live);
	}
	if (before.start != 0) {
		remove_claim(owners, before.node, before.is_live);
		remove_claim(owners, before.start, before.is_live);
	}
}

void
owner_add(struct owner *owner, struct terms *terms)
{
	assert(terms->owner == NULL);
	assert(!owner->is_over);
	terms->owner = owner;
	LIST_INSERT_HEAD(&owner->records, terms, entry);
}

void
owner_remove(struct terms *terms)
{
	struct owner *owner = terms->owner;

	if (owner == NULL)
		return;
	assert(owner->next == NULL || owner->has_changed);
	if (owner->next == terms)
		owner->next = LIST_NEXT(terms, entry);
	LIST_REMOVE(terms, entry);
	terms->owner = NULL;
}

struct terms *
owners_next_changed(struct owners *owners)
{
	struct owner *owner;

	while ((owner = TAILQ_FIRST(&owners->changed)) != NULL) {
		struct terms *terms = owner->next;

		assert(owner->has_changed);
		if (terms != NULL) {
			assert(terms->owner == owner);
			owner->next = LIST_NEXT(terms, entry);
			return terms;
		}
		TAILQ_REMOVE(&owners->changed, owner, changed_entry);
		owner->has_changed = false;
		if (!owner->is_over)
			continue;
		assert(LIST_EMPTY(&owner->records));
		table_remove(&owners->by_id, owner->id);
		free(owner);
	}
	return NULL;
}
