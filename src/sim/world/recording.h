/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/address.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/now.h"
#include "format/kept.h"
#include "gossip/node.h"
#include "gossip/request.h"
#include "gossip/settings.h"

enum input_kind {
	INPUT_RESTORE,      /* the row of `table`, `key` and `bytes` */
	INPUT_RESTORE_PEER, /* `bytes` are a struct remembered_peer */
	INPUT_RESTORED,
	INPUT_DATAGRAM, /* `bytes` from `address` */
	INPUT_TICK,
	INPUT_ACCEPT, /* of a stream from `address` */
	INPUT_CONNECTED,
	INPUT_STREAM_BYTES,
	INPUT_STREAM_CLOSED,
	INPUT_SEED,       /* at `address` */
	INPUT_FILL,       /* up to `number` bytes are taken of `stream` */
	INPUT_OUTPUT,     /* one is taken, or there is none */
	INPUT_ROWS,       /* all are taken */
	INPUT_FLUSHED,    /* up to the change with this `number` */
	INPUT_DISK_FAILS, /* after that change */
	INPUT_SET,        /* `key` to `bytes`, for `number` ms */
	INPUT_DELETE,
	INPUT_TOUCH,
	INPUT_LEAVE,
	INPUT_BOOTSTRAP,
	INPUT_FORGET, /* the member that `key` names */
};

/* One call on a node. */
struct input {
	enum input_kind kind;
	struct now now;
	struct address address;
	uint32_t stream;
	uint64_t number;
	enum kept table;
	struct bytes key;
	struct bytes bytes;
	struct version *ret_version; /* of a write; may be NULL */
};

/* Makes the call. Returns the error that it returns, if any. */
enum err input_give(struct node *node, const struct input *input);

/* All inputs of a node since its start. A node follows from its settings and its inputs
 * alone, so a new node that gets the same inputs is the same. That is how a machine is
 * put back with its memory. */
struct recording {
	struct settings settings;
	struct now start;
	struct input **inputs;
	size_t count;
	size_t size;
};

struct recording *recording_new(const struct settings *settings, struct now start);
void recording_free(struct recording *recording);

/* Adds an input. Does nothing for NULL, which stands for a node that is not recorded.
 */
void recording_add(struct recording *recording, const struct input *input);

/* Removes all but the first inputs. */
void recording_cut(struct recording *recording, size_t count);

/* Makes a new node and gives it all inputs. */
struct node *recording_play(const struct recording *recording);
