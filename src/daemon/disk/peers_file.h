/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/err.h"
#include "gossip/types.h"

struct event_base;
struct file_writer;
struct node;

/*
 * The remembered peers of the node, in a text file of their own in the state directory,
 * so that they survive the loss of the journal:
 *
 *	cluster NAME
 *	STATE ID ADDRESS SECONDS NAME
 *	...
 *
 * STATE is live, missing, dead or left, and SECONDS says for how long the peer has been
 * lost. Empty lines and those that begin with "#" are ignored.
 */
#define PEERS_FILE "peers"

struct peers_file {
	char *path;          /* NULL before peers_file_start() */
	const char *cluster; /* borrowed */
	struct node *node;
	struct file_writer *writer;
	uint64_t version;     /* of the peers that were last given to the writer */
	bool is_due;          /* the file does not have them */
	bool is_failing;      /* the last write has failed */
	uint64_t written_us;  /* when it began; 0 for never */
	size_t written_count; /* of the peers in it */
};

/* Parses the line of one peer. Returns ERR_MALFORMED if it is not one. */
enum err peers_file_parse(const char *line, struct remembered_peer *ret_peer);

/* Gives the node the peers in the file, before node_restored(). The file of another
 * cluster is ignored. Damage is logged. */
void peers_file_start(struct peers_file *file, const char *directory,
	const char *cluster, struct event_base *base, struct node *node);

/* Starts to write the file if the peers have changed. Never waits for the disk. */
void peers_file_turn(struct peers_file *file, uint64_t now_us);

/* Writes the file a last time, unless the disk is known to fail. */
void peers_file_close(struct peers_file *file, bool is_disk_working);
