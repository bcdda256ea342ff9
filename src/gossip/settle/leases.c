/* SPDX-License-Identifier: MIT */
#include "gossip/settle/leases.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/now.h"
#include "base/pack.h"
#include "format/lease_terms.h"
#include "gossip/membership/members.h"
#include "gossip/state/digest.h"

/* The lease for every key. */
static const struct lease_id unknown_id = {.key = 0, .stamp = 1};

uint64_t
lease_key_of(struct bytes key)
{
	struct digest digest = digest_of(key);
	struct reader reader = reader_of(bytes_of(digest.bytes, sizeof(digest.bytes)));
	uint64_t word = read_u64(&reader);

	return word != 0 ? word : 1;
}

/* The numbers are big-endian, so that the keys sort like the ids. */
static struct bytes
format_row_key(struct lease_id id, uint8_t space[LEASE_ROW_KEY_LEN])
{
	uint8_t *numbers = space + LEASE_ROW_KEY_LEN - 16;

	memcpy(space, LEASE_ROW_PREFIX, LEASE_ROW_KEY_LEN - 16);
	for (size_t i = 8; i-- > 0; id.key >>= 8, id.stamp >>= 8) {
		numbers[i] = (uint8_t)id.key;
		numbers[8 + i] = (uint8_t)id.stamp;
	}
	return bytes_of(space, LEASE_ROW_KEY_LEN);
}

static struct lease *
lease_of(const struct tree_node *node)
{
	return tree_element(node, struct lease, node);
}

static struct bytes
row_key_of(const struct tree_node *node)
{
	return bytes_of(lease_of(node)->row_key, LEASE_ROW_KEY_LEN);
}

static uint64_t
now_us(const struct leases *leases)
{
	return leases->post->host->now->mono_us;
}

void
leases_init(struct leases *leases, struct post *post)
{
	*leases = (struct leases){.post = post};
	tree_init(&leases->by_id, row_key_of);
	heap_init(&leases->ends);
}

void
leases_fini(struct leases *leases)
{
	struct timer *timer;

	while ((timer = heap_pop_due(&leases->ends, DEADLINE_NONE)) != NULL)
		free(timer_element(timer, struct lease, timer));
	heap_fini(&leases->ends);
	shares_fini(&leases->by_holder);
}

/* --- finding --- */

struct lease *
leases_find(const struct leases *leases, struct lease_id id)
{
	uint8_t space[LEASE_ROW_KEY_LEN];

	return lease_of(tree_find(&leases->by_id, format_row_key(id, space)));
}

static struct lease *
find_after(const struct leases *leases, struct lease_id id)
{
	uint8_t space[LEASE_ROW_KEY_LEN];

	return lease_of(tree_find_after(&leases->by_id, format_row_key(id, space)));
}

struct lease *
leases_first(const struct leases *leases, uint64_t key)
{
	struct lease *lease = find_after(leases, (struct lease_id){.key = key});

	return lease != NULL && lease->id.key == key ? lease : NULL;
}

struct lease *
leases_next(const struct lease *lease)
{
	struct lease *next = lease_of(tree_next(&lease->node));

	return next != NULL && next->id.key == lease->id.key ? next : NULL;
}

uint64_t
lease_length_ms(const struct lease *lease)
{
	return lease->length_ms != 0 ? lease->length_ms : LOCK_LIFE_MS;
}

static struct lease_view
view_of(const struct leases *leases, const struct lease *lease)
{
	uint64_t left_us =
		lease->timer.at > now_us(leases) ? lease->timer.at - now_us(leases) : 0;

	return (struct lease_view){
		.id = lease->id,
		.token = lease->token,
		.holder = lease->holder,
		.left_ms = (left_us + MS_US - 1) / MS_US,
	};
}

/* --- changing --- */

static struct lease *
add(struct leases *leases, const struct lease_view *view)
{
	const struct member *holder =
		members_find_start(leases->post->host->members, view->holder);
	struct lease *lease = mem_new(sizeof(*lease));

	lease->id = view->id;
	lease->holder = view->holder;
	lease->length_ms = view->holder != 0 ? view->length_ms : 0;
	lease->member = holder != NULL ? holder->short_id : 0;
	lease->change =
		post_note_row(leases->post, format_row_key(view->id, lease->row_key));
	tree_insert(&leases->by_id, &lease->node);
	shares_add(&leases->by_holder, lease->holder, 1);
	return lease;
}

/* Adds or extends a lease if there are fewer than `count_max`. */
static struct lease *
put(struct leases *leases, const struct lease_view *view, size_t count_max)
{
	struct lease *lease = leases_find(leases, view->id);
	uint64_t until_us = now_us(leases) + view->left_ms * MS_US;

	if (lease == NULL && leases->by_id.count >= count_max)
		return NULL;
	if (lease == NULL)
		lease = add(leases, view);
	if (lease->holder != view->holder && lease->holder != 0) {
		shares_remove(&leases->by_holder, lease->holder, 1);
		shares_add(&leases->by_holder, 0, 1);
		lease->holder = 0;
		lease->length_ms = 0;
		lease->change = post_note_row(leases->post, row_key_of(&lease->node));
	}
	if (lease->holder != 0 && view->length_ms > lease->length_ms) {
		lease->length_ms = view->length_ms;
		lease->change = post_note_row(leases->post, row_key_of(&lease->node));
	}
	lease->token = view->token;
	if (!timer_is_set(&lease->timer) || until_us > lease->timer.at)
		heap_set(&leases->ends, &lease->timer, until_us);
	return lease;
}

struct lease *
leases_put(struct leases *leases, const struct lease_view *view)
{
	size_t share = shares_of(&leases->by_holder, view->holder);

	return put(leases, view, share < LEASE_COUNT_MAX ? LEASE_COUNT_MAX - share : 0);
}

void
leases_remove(struct leases *leases, struct lease *lease)
{
	post_note_row(leases->post, row_key_of(&lease->node));
	heap_cancel(&leases->ends, &lease->timer);
	tree_remove(&leases->by_id, &lease->node);
	shares_remove(&leases->by_holder, lease->holder, 1);
	free(lease);
}

void
leases_expire(struct leases *leases)
{
	struct timer *timer;

	while ((timer = heap_pop_due(&leases->ends, now_us(leases))) != NULL)
		leases_remove(leases, timer_element(timer, struct lease, timer));
}

void
leases_assume_unknown(struct leases *leases)
{
	put(leases, &(struct lease_view){.id = unknown_id, .left_ms = LOCK_LIFE_MS},
		SIZE_MAX);
}

uint64_t
leases_unknown_ms(const struct leases *leases)
{
	const struct lease *lease = leases_find(leases, unknown_id);

	return lease == NULL ? 0 : view_of(leases, lease).left_ms;
}

void
leases_end_unknown(struct leases *leases)
{
	struct lease *lease = leases_find(leases, unknown_id);

	if (lease != NULL)
		leases_remove(leases, lease);
}

bool
leases_has_lock(const struct leases *leases)
{
	return find_after(leases, unknown_id) != NULL;
}

/* --- copying --- */

void
leases_read(const struct leases *leases, struct lease_id cursor,
	struct lease_page *ret_page)
{
	const struct lease *lease = find_after(leases, cursor);

	ret_page->count = 0;
	while (lease != NULL && ret_page->count < WIRE_LEASE_COUNT_MAX) {
		ret_page->leases[ret_page->count++] = view_of(leases, lease);
		lease = lease_of(tree_next(&lease->node));
	}
	ret_page->has_more = lease != NULL;
}

void
leases_write(struct leases *leases, const struct lease_page *page)
{
	for (size_t i = 0; i < page->count; i++)
		if (put(leases, &page->leases[i], (size_t)2 * LEASE_COUNT_MAX) == NULL)
			leases_assume_unknown(leases);
}

/* --- rows --- */

enum err
leases_restore(struct leases *leases, const struct row *row)
{
	struct reader reader = reader_of(row->value);
	struct lease_view view = lease_read(&reader);
	uint8_t space[LEASE_ROW_KEY_LEN];

	if (reader.failed || !bytes_equal(row->key, format_row_key(view.id, space)))
		return ERR_MALFORMED;
	/* The rows of release 0.3 end here, and a failed read returns 0. */
	view.length_ms = read_varint_max(&reader, LOCK_LIFE_MS);
	if (view.length_ms < LOCK_LIFE_MS_MIN)
		view.length_ms = 0;
	view.left_ms = view.length_ms != 0 ? view.length_ms : LOCK_LIFE_MS;
	put(leases, &view, SIZE_MAX);
	return ERR_OK;
}

void
leases_fill_row(struct leases *leases, struct row *row)
{
	const struct lease *lease = lease_of(tree_find(&leases->by_id, row->key));
	struct writer writer = writer_of(leases->row_value, sizeof(leases->row_value));
	struct lease_view view;

	if (lease == NULL)
		return;
	view = view_of(leases, lease);
	lease_write(&writer, &view);
	write_varint(&writer, lease->length_ms);
	assert(!writer.failed);
	row->removed = false;
	row->value = writer_bytes(&writer);
}

void
leases_note_rows(struct leases *leases)
{
	for (const struct tree_node *node = tree_first(&leases->by_id); node != NULL;
		node = tree_next(node))
		post_note_row(leases->post, row_key_of(node));
}

void
leases_check(const struct leases *leases)
{
	tree_check(&leases->by_id);
	heap_check(&leases->ends);
	assert(leases->by_id.count == leases->ends.count);
}
