/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "client/rumor.h"
#include "release/format/sha256.h"
#include "release/push/pusher.h"

/* The sequences of steps that the commands take. Each prints its progress and summary,
 * reports a failure, and returns the exit status. */

/* Admits the remaining hosts to the candidate of the pusher's control value, batch by
 * batch, and then makes it stable. Aborts if an admitted host fails, vanishes or is
 * late. `is_resumed` if the value is already in the store. */
enum rumor_result rollout_run(struct pusher *pusher, bool is_resumed);

/* Drops the candidate, and waits for the admitted hosts. */
enum rumor_result rollout_abort(struct pusher *pusher);

/* Makes a release stable on all hosts at once, and waits for them. */
enum rumor_result rollout_switch(struct pusher *pusher, struct sha256 digest);

/* Waits until all hosts run the stable release. Writes only if one has to try again. */
enum rumor_result rollout_confirm(struct pusher *pusher);
