/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/err.h"
#include "gossip/request.h"
#include "gossip/types.h"

struct call;

/* What the methods that write keys have in common. */

/* Sets the text of an error that the node gave about the key. Returns it. */
enum err kv_fail(struct call *call, enum err err);

/* Fails when the disk refuses and the client wants the write there, or when there can
 * be no such ephemeral key. */
enum err kv_check_write(struct call *call);

/* What kv.set is asked to write. */
struct write kv_write_of(const struct call *call);

/* The key was written. Answers with its version, which for a durable write is held
 * until the flush, and binds an ephemeral key to the connection. */
enum err kv_answer_write(struct call *call, struct version version);

/* Answers kv.get from the state of this node. */
enum err kv_answer_read(struct call *call);
