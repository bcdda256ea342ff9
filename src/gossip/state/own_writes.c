/* SPDX-License-Identifier: MIT */
#include "gossip/state/own_writes.h"

#include <assert.h>

#include "gossip/state/key.h"
#include "gossip/state/news.h"
#include "gossip/state/owners.h"
#include "gossip/state/store.h"

/* The `defended_below` of a fact until a member is heard. */
#define DEFENCE_OPEN UINT64_MAX

/* The `defended_below` of the fact that the record would replace; 0 for none. */
static uint64_t
defence_of(const struct own_writes *own_writes, const struct record_view *view)
{
	const struct record *held;

	if (view->kind != RECORD_FACT)
		return 0;
	held = store_find(own_writes->store, SPACE_KEYS, view->key);
	return held == NULL ? 0 : held->terms->defended_below;
}

/* A new write opens the defence of a fact. One that only renews a fact keeps it. */
static void
defend(struct own_writes *own_writes, const struct record *fact, bool is_new,
	uint64_t before)
{
	fact->terms->defended_below = is_new ? DEFENCE_OPEN : before;
	own_writes->open_count += is_new && before != DEFENCE_OPEN;
}

/* An owner lists its newest records first, so the walk usually ends early. */
void
own_writes_on_contact(struct own_writes *own_writes, uint64_t self)
{
	const struct owner *owner = owners_find(&own_writes->store->owners, self);
	struct terms *terms = owner == NULL ? NULL : LIST_FIRST(&owner->records);

	for (; terms != NULL && own_writes->open_count > 0;
		terms = LIST_NEXT(terms, entry)) {
		if (terms->defended_below != DEFENCE_OPEN)
			continue;
		terms->defended_below = own_writes->hlc->last + 1;
		own_writes->open_count--;
	}
	own_writes->open_count = 0;
}

enum err
own_writes_admit(struct own_writes *own_writes, uint64_t now_us)
{
	struct budget after = own_writes->writes;

	budget_spend(&after, 1, now_us);
	if (budget_is_spent(&after, now_us))
		return ERR_RATE;
	own_writes->writes = after;
	return ERR_OK;
}

static enum err
apply(struct own_writes *own_writes, struct record_view *view, bool is_new,
	uint64_t *ret_hash)
{
	uint64_t defence = defence_of(own_writes, view);
	enum store_result result;
	uint64_t hash;

	view->left_ms = view->life_ms;
	assert(view->stamp != 0);
	assert(view->kind == RECORD_MEMBER ||
		key_is_owned(view->key) == (view->kind == RECORD_FACT));
	hash = store_hash(own_writes->store, view);
	own_writes->is_applying = true;
	result = store_apply(own_writes->store, view, hash);
	own_writes->is_applying = false;
	if (result != STORE_APPLIED)
		return ERR_CONFLICT;
	if (view->kind == RECORD_FACT && !view->deleted)
		defend(own_writes, store_find_hash(own_writes->store, hash), is_new,
			defence);
	news_add(own_writes->news, &(struct news){.hash = hash});
	if (ret_hash != NULL)
		*ret_hash = hash;
	return ERR_OK;
}

enum err
own_write(struct own_writes *own_writes, struct record_view *view, struct now now,
	uint64_t *ret_hash)
{
	bool is_new = view->stamp == 0;

	if (is_new)
		view->stamp = hlc_issue(own_writes->hlc, now.wall_ms,
			store_stamp(own_writes->store, view));
	return apply(own_writes, view, is_new, ret_hash);
}

enum err
own_write_issued(struct own_writes *own_writes, struct record_view *view,
	struct user user, uint64_t *ret_hash)
{
	struct user current = own_writes->user;
	enum err err;

	own_writes->user = user;
	err = apply(own_writes, view, true, ret_hash);
	own_writes->user = current;
	return err;
}

void
own_write_again(struct own_writes *own_writes, struct record_view *view, struct now now)
{
	/* With a life of 0 it would stay for ever. */
	if (view->life_ms != 0 && view->left_ms == 0)
		return;
	view->life_ms = view->left_ms;
	(void)own_write(own_writes, view, now, NULL);
}

void
own_delete(struct own_writes *own_writes, struct bytes key, struct now now)
{
	struct record_view view = {
		.kind = key_kind(key),
		.deleted = true,
		.key = key,
	};
	uint64_t stamp = store_stamp(own_writes->store, &view);

	view.stamp = stamp + (stamp != UINT64_MAX);
	(void)own_write(own_writes, &view, now, NULL);
}
