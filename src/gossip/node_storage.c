/* SPDX-License-Identifier: MIT */
#include "gossip/node_parts.h"

#include <assert.h>

#include "base/err.h"
#include "base/kept.h"
#include "gossip/membership/remembered.h"
#include "gossip/node.h"
#include "gossip/sync/readiness.h"

enum err
node_restore(struct node *node, const struct row *row, struct now now)
{
	uint64_t stamp;
	enum err err;

	node_turn(node, now);
	assert(node->members.count == 1);
	err = disk_rows_restore(&node->disk_rows, row, &stamp);
	hlc_observe(&node->hlc, stamp);
	if (err == ERR_OK && row->table == KEPT_MEMBER)
		zones_restore(&node->zones, row, now);
	return err;
}

void
node_restore_peer(struct node *node, const struct remembered_peer *peer)
{
	if (peer != NULL)
		remembered_restore(&node->members, peer);
	if (peer == NULL || remembered_sought_count(&node->members) != 0)
		readiness_note_cluster(&node->exchanges);
}

void
node_restored(struct node *node, struct now now)
{
	const struct settings *settings = &node->settings;

	assert(node->members.count == 1);
	node_turn(node, now);
	roster_restore(&node->roster, now);
	join_restore(&node->join);
	if (settings->away_ms > settings->tombstone_life_ms)
		node->exchanges.away_ms = settings->away_ms;
}

bool
node_next_row(struct node *node, struct row *ret_row)
{
	return disk_rows_next(&node->disk_rows, ret_row);
}

struct changes
node_changes(const struct node *node)
{
	return node->disk_rows.dirty.changes;
}

void
node_tell_all(struct node *node)
{
	disk_rows_tell_all(&node->disk_rows);
}

uint64_t
node_rows_size(const struct node *node)
{
	return disk_rows_size(&node->disk_rows);
}

uint64_t
node_stamp(const struct node *node)
{
	return node->hlc.last;
}

uint64_t
node_up_ms(const struct node *node)
{
	return disk_rows_up_ms(&node->disk_rows);
}

enum init_state
node_init_state(const struct node *node)
{
	return node->exchanges.readiness.init;
}

uint64_t
node_peers_version(const struct node *node)
{
	return node->members.remembered.version;
}
