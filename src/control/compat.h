/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdint.h>

#include "base/bytes.h"
#include "base/err.h"

struct evbuffer;
struct figures;
struct member_view;
struct reply;

/*
 * The deprecated parts of the control protocol, which clients of version 0.1 rely on.
 * The section DEPRECATED of rumor-control(7) lists them with their replacements.
 */

/* --- fields; each function adds to the object that is open in `reply` --- */

/* `generation` and `incarnation` of the node or member with this instance id. */
void compat_write_instance(uint64_t start, struct reply *reply);

void compat_write_member(const struct member_view *view, struct reply *reply);

/* For an item of member.join whose address was refused. */
void compat_write_join_error(enum err err, struct reply *reply);

/* For a cluster.diff.item that is about a member. */
void compat_write_diff_member(struct bytes id, struct reply *reply);

/* `part` is as for figures_write_part(). */
void compat_write_part(
	const struct figures *figures, const char *part, struct reply *reply);

/* --- metrics --- */

/* Samples of the drop counter `metric`; they must directly follow its other samples. */
void compat_write_drop_samples(const char *metric, struct evbuffer *text);

void compat_write_metrics(const struct figures *figures, struct evbuffer *text);
