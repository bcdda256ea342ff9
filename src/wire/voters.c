/* SPDX-License-Identifier: MIT */
#include "wire/voters.h"

#include "base/pack.h"
#include "wire/limits.h"

const struct voter *
voter_list_find(const struct voter_list *list, uint64_t member)
{
	for (size_t i = 0; i < list->count; i++)
		if (list->voters[i].member == member)
			return &list->voters[i];
	return NULL;
}

void
list_id_write(struct writer *writer, struct list_id id)
{
	write_u64(writer, id.lineage);
	write_varint(writer, id.epoch);
}

struct list_id
list_id_read(struct reader *reader)
{
	struct list_id id;

	id.lineage = read_u64(reader);
	id.epoch = read_varint(reader);
	reader->failed |= (id.lineage == 0) != (id.epoch == 0);
	return id;
}

void
voter_list_write(struct writer *writer, const struct voter_list *list)
{
	list_id_write(writer, list->id);
	write_varint(writer, list->count);
	for (size_t i = 0; i < list->count; i++) {
		write_u64(writer, list->voters[i].member);
		write_u64(writer, list->voters[i].vote);
	}
}

void
voter_list_read(struct reader *reader, struct voter_list *ret_list)
{
	struct voter_list list = {.id = list_id_read(reader)};
	uint64_t count =
		read_varint_max(reader, list.id.epoch == 0 ? 0 : WIRE_VOTER_COUNT_MAX);

	while (list.count < count) {
		struct voter voter;

		voter.member = read_u64(reader);
		voter.vote = read_u64(reader);
		reader->failed |= voter.member == 0 || voter.vote == 0 ||
				  voter_list_find(&list, voter.member) != NULL;
		list.voters[list.count++] = voter;
	}
	*ret_list = list;
}

void
lease_write(struct writer *writer, const struct lease_view *lease)
{
	write_u64(writer, lease->id.key);
	write_u64(writer, lease->id.stamp);
	write_u64(writer, lease->token);
	write_u64(writer, lease->holder);
	write_varint(writer, lease->left_ms);
}

struct lease_view
lease_read(struct reader *reader)
{
	struct lease_view lease = {0};

	lease.id.key = read_u64(reader);
	lease.id.stamp = read_u64(reader);
	lease.token = read_u64(reader);
	lease.holder = read_u64(reader);
	lease.left_ms = read_varint_max(reader, WIRE_PROMISE_MAX_MS);
	reader->failed |= lease.id.stamp == 0;
	return lease;
}

void
lease_page_write(struct writer *writer, const struct lease_page *page)
{
	write_varint(writer, page->count << 1 | page->has_more);
	for (size_t i = 0; i < page->count; i++)
		lease_write(writer, &page->leases[i]);
}

void
lease_page_read(struct reader *reader, struct lease_page *ret_page)
{
	uint64_t head = read_varint_max(reader, WIRE_LEASE_COUNT_MAX << 1 | 1);

	ret_page->has_more = (head & 1) != 0;
	ret_page->count = (size_t)(head >> 1);
	reader->failed |= ret_page->has_more && ret_page->count == 0;
	for (size_t i = 0; i < ret_page->count; i++)
		ret_page->leases[i] = lease_read(reader);
}
