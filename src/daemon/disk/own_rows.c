/* SPDX-License-Identifier: MIT */
#include "daemon/disk/own_rows.h"

#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <syslog.h>

#include "base/mem.h"
#include "base/now.h"
#include "base/pack.h"
#include "daemon/disk/clock_row.h"
#include "daemon/disk/persistence.h"
#include "format/kept.h"
#include "gossip/node.h"
#include "gossip/settings.h"
#include "os/log.h"
#include "storage/folder.h"
#include "storage/storage.h"

#define IDENTITY_KEY "identity"
#define FORMER_NAME_KEY "former-name"
#define CREATED_KEY "created"
#define CLUSTER_KEY "cluster"
#define CLOCK_KEY "clock"
#define STATE_ID_KEY "state-id"
#define INIT_KEY "initialized"
#define PROVISIONAL_KEY "provisional"
#define ROLLED_BACK_KEY "rolled-back"

static void
put_own(struct persistence *persistence, const char *key, struct bytes value)
{
	const struct row row = {
		.table = KEPT_OWN,
		.key = bytes_of_string(key),
		.value = value,
	};

	storage_put(persistence->storage, &row);
}

/* The node has taken the row into account in its initialization state. */
static void
remove_provisional(struct persistence *persistence)
{
	const struct row row = {
		.table = KEPT_OWN,
		.removed = true,
		.key = bytes_of_string(PROVISIONAL_KEY),
	};

	storage_put(persistence->storage, &row);
	persistence->has_provisional_row = false;
}

void
own_rows_put(struct persistence *persistence)
{
	const struct identity *identity = &persistence->identity;
	struct clock_row clock = persistence->clock;
	uint8_t init = (uint8_t)node_init_state(persistence->node);
	uint8_t data[NODE_ID_SIZE + 8 + NODE_NAME_LEN_MAX];
	struct writer writer = writer_of(data, sizeof(data));
	uint8_t time[8];
	struct writer created = writer_of(time, sizeof(time));

	write_u64(&created, persistence->created_ms);
	write_raw(&writer, bytes_of(identity->id, NODE_ID_SIZE));
	write_u64(&writer, identity->former);
	write_raw(&writer, bytes_of_string(persistence->name));
	clock.stamp = node_stamp(persistence->node);
	clock.wall_ms = persistence->now.wall_ms;
	clock.boot_ms = persistence->now.mono_us / MS_US;
	clock.up_ms = node_up_ms(persistence->node);
	put_own(persistence, IDENTITY_KEY, writer_bytes(&writer));
	put_own(persistence, CREATED_KEY, writer_bytes(&created));
	if (persistence->has_former_name)
		put_own(persistence, FORMER_NAME_KEY,
			bytes_of_string(persistence->former_name));
	put_own(persistence, CLUSTER_KEY,
		bytes_of_string(persistence->conf->settings.cluster));
	put_own(persistence, CLOCK_KEY, bytes_of(&clock, sizeof(clock)));
	put_own(persistence, STATE_ID_KEY,
		bytes_of(persistence->state_id, NODE_ID_SIZE));
	put_own(persistence, INIT_KEY, bytes_of(&init, sizeof(init)));
	if (persistence->has_provisional_row)
		remove_provisional(persistence);
	if (persistence->is_rolled_back)
		put_own(persistence, ROLLED_BACK_KEY, bytes_of(NULL, 0));
	persistence->init_given = init;
}

void
own_rows_put_old_writers(struct persistence *persistence)
{
	if (persistence->old_writers != NULL)
		put_own(persistence, OLD_WRITERS_KEY,
			own_rows_old_writers(persistence));
}

struct row
own_rows_new_state_id(uint8_t id[NODE_ID_SIZE])
{
	if (getrandom(id, NODE_ID_SIZE, 0) != NODE_ID_SIZE)
		abort();
	return (struct row){
		.table = KEPT_OWN,
		.key = bytes_of_string(STATE_ID_KEY),
		.value = bytes_of(id, NODE_ID_SIZE),
	};
}

static uint64_t
read_time(struct bytes row)
{
	struct reader reader = reader_of(row);

	return read_u64(&reader);
}

static enum err
read_init(struct persistence *persistence, struct bytes row)
{
	if (row.len == 0 || row.data[0] > INIT_JOINED_EMPTY)
		return ERR_MALFORMED;
	persistence->init = row.data[0];
	return ERR_OK;
}

static enum err
read_identity(struct persistence *persistence, struct bytes row)
{
	struct identity *identity = &persistence->identity;
	struct reader reader = reader_of(row);
	struct bytes id = read_raw(&reader, NODE_ID_SIZE);
	uint64_t former = read_u64(&reader);
	struct bytes name = read_raw(&reader, reader_left(&reader));

	if (reader.failed || name.len > NODE_NAME_LEN_MAX)
		return ERR_MALFORMED;
	memcpy(identity->id, id.data, NODE_ID_SIZE);
	identity->former = former;
	/* Only version 0.1 saved no name. */
	if (name.len > 0)
		memcpy(persistence->name, name.data, name.len);
	else
		log_message(LOG_NOTICE,
			"importing the 0.1 state in %s; state.mdb is kept as a backup",
			persistence->path);
	return ERR_OK;
}

static enum err
read_clock(struct persistence *persistence, struct bytes row)
{
	struct clock_row *clock = &persistence->clock;
	struct clock_row then;

	if (row.len != sizeof(then))
		return ERR_MALFORMED;
	memcpy(&then, row.data, sizeof(then));
	persistence->stale_since_ms = then.wall_ms;
	persistence->away_ms = clock_row_gap_ms(&then, clock);
	clock->stamp = then.stamp;
	clock->up_ms = then.up_ms;
	clock->off_ms = then.off_ms + persistence->away_ms;
	return ERR_OK;
}

/* Returns the time of the commit that wrote the row. Releases before 0.6 keep the row
 * while they gain peers, so it is void after a later commit. */
static uint64_t
read_provisional(struct persistence *persistence, struct bytes row)
{
	struct reader reader = reader_of(row);

	persistence->has_provisional_row = true;
	return read_u64(&reader);
}

static void
read_old_writers(struct persistence *persistence, struct bytes row)
{
	persistence->old_writers = mem_copy(row.data, row.len);
	persistence->old_writers_size = row.len;
}

struct bytes
own_rows_old_writers(const struct persistence *persistence)
{
	return bytes_of(persistence->old_writers, persistence->old_writers_size);
}

static bool
has_keys(struct storage *storage)
{
	struct row row;

	return storage_next(storage, KEPT_KEY, &row) ||
	       storage_next(storage, KEPT_TOMBSTONE, &row);
}

/* Refuses a state with keys of another cluster. */
static enum err
check_cluster(struct persistence *persistence, struct bytes name, char *reason)
{
	if (bytes_equal(name, bytes_of_string(persistence->conf->settings.cluster)))
		return ERR_OK;
	persistence->is_foreign = !has_keys(persistence->storage);
	if (persistence->is_foreign) {
		persistence->init = INIT_NONE;
		log_message(LOG_NOTICE,
			"%s belonged to cluster %.*s but has no keys; reusing it for "
			"cluster %s",
			persistence->path, (int)name.len, (const char *)name.data,
			persistence->conf->settings.cluster);
		return ERR_OK;
	}
	explain(reason,
		"%s contains keys of cluster %.*s, but cluster.name is %s; restore "
		"cluster.name, or, to start without these keys, move the directory "
		"aside or change storage.path",
		persistence->path, (int)name.len, (const char *)name.data,
		persistence->conf->settings.cluster);
	return ERR_INVALID;
}

enum err
own_rows_refuse(const struct persistence *persistence, char reason[STORAGE_REASON_SIZE])
{
	explain(reason,
		"%s contains records that this version of rumord cannot read; move the "
		"directory aside to start as a new node",
		persistence->path);
	return ERR_MALFORMED;
}

enum err
own_rows_read(struct persistence *persistence, char reason[STORAGE_REASON_SIZE])
{
	uint8_t name[NODE_NAME_LEN_MAX];
	struct writer cluster = writer_of(name, sizeof(name));
	struct writer state_id = writer_of(persistence->state_id, NODE_ID_SIZE);
	struct writer former =
		writer_of((uint8_t *)persistence->former_name, NODE_NAME_LEN_MAX);
	uint64_t provisional_ms = 0;
	uint64_t created_ms = 0;
	enum err err = ERR_OK;
	struct row row;

	while (err == ERR_OK && storage_next(persistence->storage, KEPT_OWN, &row))
		if (bytes_equal(row.key, bytes_of_string(IDENTITY_KEY)))
			err = read_identity(persistence, row.value);
		else if (bytes_equal(row.key, bytes_of_string(FORMER_NAME_KEY)))
			write_raw(&former, row.value);
		else if (bytes_equal(row.key, bytes_of_string(CREATED_KEY)))
			created_ms = read_time(row.value);
		else if (bytes_equal(row.key, bytes_of_string(CLOCK_KEY)))
			err = read_clock(persistence, row.value);
		else if (bytes_equal(row.key, bytes_of_string(INIT_KEY)))
			err = read_init(persistence, row.value);
		else if (bytes_equal(row.key, bytes_of_string(PROVISIONAL_KEY)))
			provisional_ms = read_provisional(persistence, row.value);
		else if (bytes_equal(row.key, bytes_of_string(STATE_ID_KEY)))
			write_raw(&state_id, row.value);
		else if (bytes_equal(row.key, bytes_of_string(CLUSTER_KEY)))
			write_raw(&cluster, row.value);
		else if (bytes_equal(row.key, bytes_of_string(OLD_WRITERS_KEY)))
			read_old_writers(persistence, row.value);
		else if (bytes_equal(row.key, bytes_of_string(ROLLED_BACK_KEY)))
			persistence->lost_writes = PERSISTENCE_ROLLED_BACK_REASON;
	if (err != ERR_OK || cluster.failed)
		return own_rows_refuse(persistence, reason);
	persistence->has_former_name = former.len > 0;
	if (persistence->name[0] != '\0')
		persistence->created_ms = created_ms;
	persistence->was_provisional = persistence->has_provisional_row &&
				       provisional_ms == persistence->stale_since_ms;
	/* Releases 0.1 and 0.2 saved none, and clients use their node id instead. */
	if (state_id.len != NODE_ID_SIZE)
		memcpy(persistence->state_id, persistence->identity.id, NODE_ID_SIZE);
	return cluster.len == 0
		       ? ERR_OK
		       : check_cluster(persistence, writer_bytes(&cluster), reason);
}
