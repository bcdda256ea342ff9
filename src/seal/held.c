/* SPDX-License-Identifier: MIT */
#include "seal/held.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "seal/handshake.h"

void
held_init(struct held *held)
{
	*held = (struct held){0};
	TAILQ_INIT(&held->order);
}

static void
take_out(struct held *held, struct held_datagram *datagram)
{
	TAILQ_REMOVE(&held->order, datagram, link);
	held->count--;
}

static void
lose(struct held *held, struct held_datagram *datagram)
{
	take_out(held, datagram);
	free(datagram);
}

void
held_fini(struct held *held)
{
	while (held->count > 0)
		lose(held, TAILQ_FIRST(&held->order));
}

static void
expire(struct held *held, size_t count_max, uint64_t now_us)
{
	struct held_datagram *oldest;

	while ((oldest = TAILQ_FIRST(&held->order)) != NULL &&
		(held->count > count_max || now_us - oldest->since_us > HANDSHAKE_US))
		lose(held, oldest);
}

void
held_put(struct held *held, uint64_t start, uint64_t number, const struct address *from,
	struct bytes datagram, uint64_t now_us)
{
	struct held_datagram *copy = mem_new(sizeof(*copy) + datagram.len);

	expire(held, HELD_COUNT_MAX - 1, now_us);
	copy->start = start;
	copy->number = number;
	copy->since_us = now_us;
	copy->from = *from;
	copy->len = datagram.len;
	memcpy(copy->data, datagram.data, datagram.len);
	TAILQ_INSERT_TAIL(&held->order, copy, link);
	held->count++;
}

struct held_datagram *
held_take(
	struct held *held, uint64_t start, const struct address *from, uint64_t now_us)
{
	struct held_datagram *datagram;

	expire(held, HELD_COUNT_MAX, now_us);
	for (datagram = TAILQ_FIRST(&held->order); datagram != nullptr;
		datagram = TAILQ_NEXT(datagram, link)) {
		if (datagram->start == start && address_equal(&datagram->from, from)) {
			take_out(held, datagram);
			break;
		}
	}
	return datagram;
}
