/* SPDX-License-Identifier: MIT */
#include "store_bench.h"

struct store store;

void
make_store(struct store *made)
{
	store_init(made, 1, SIZE_MAX_DEFAULT, TOMBSTONE_LIFE_MS);
	store_tick(made, NOW_MS);
}

void
set_up(void)
{
	make_store(&store);
}

void
tear_down(void)
{
	store_check(&store);
	store_fini(&store);
}

enum store_result
apply(struct store *to, const struct record_view *view)
{
	enum store_result result = store_apply(to, view, store_hash(to, view));

	store_check(to);
	return result;
}

enum store_result
put(uint64_t stamp, const char *key, const char *value)
{
	struct record_view view = sample_shared(1, stamp, key, value);

	return apply(&store, &view);
}

enum store_result
erase(uint64_t stamp, const char *key)
{
	struct record_view view = sample_deleted(stamp, key);

	return apply(&store, &view);
}

const struct record *
find(const char *key)
{
	return store_find(&store, SPACE_KEYS, bytes_of_string(key));
}

bool
holds(const char *key, const char *value)
{
	const struct record *record = find(key);

	return record != NULL && record_is_shown(&store, record) &&
	       bytes_equal(record_value(record), bytes_of_string(value));
}
