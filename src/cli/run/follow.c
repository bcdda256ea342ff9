/* SPDX-License-Identifier: MIT */
#include "cli/run/follow.h"

#include <stdlib.h>

#include "base/bytes.h"
#include "cli/args/report.h"
#include "cli/io/output.h"
#include "cli/run/batch.h"
#include "cli/run/child.h"
#include "cli/run/daemon.h"
#include "cli/run/loop.h"
#include "cli/run/subscription.h"

/* The state of one call of follow(). */
struct following {
	const struct follower *follower;
	struct loop loop;
	char *const *command_line; /* the program; NULL for none */
	struct subscription subscription;
	struct batch batch;
	bool was_withholding; /* deletions, during the last run */
	bool is_ready;        /* what was there at the start has been told */
	enum rumor_result result;
	bool has_ended;
};

static void
on_change(void *context, const struct rumor_change *change)
{
	struct following *following = context;
	const struct follower *follower = following->follower;
	bool is_ready = change->kind == RUMOR_READY;
	bool was_ready = following->is_ready;
	char *row = NULL;
	size_t row_len = 0;

	if (is_ready && was_ready)
		batch_note_reconnection(&following->batch);
	following->is_ready |= is_ready;
	if (follower->ends_after_first &&
		(!was_ready || is_ready || following->has_ended))
		return;

	FILE *stream = open_memstream(&row, &row_len);

	follower->write_row(follower->context, change, stream);
	fclose(stream);
	if (following->command_line == NULL) {
		output_bytes(bytes_of(row, row_len));
		following->has_ended = follower->ends_after_first;
	} else if (!is_ready) {
		batch_put(&following->batch, change->key, bytes_of(row, row_len));
		if (was_ready)
			batch_note_change(&following->batch, loop_now());
	}
	free(row);
}

/* Runs the program if it is due and does not run yet, or else sets the alarm. */
static void
run_program(struct following *following)
{
	struct batch *batch = &following->batch;
	size_t withheld_count = subscription_withheld_count(&following->subscription);

	following->loop.alarm_ms = 0;
	if (!following->is_ready || following->command_line == NULL ||
		child_runs(&following->loop.child) ||
		subscription_awaits_sync(&following->subscription))
		return;
	/* The program may have put off its work, and no key has to change for this. */
	if (following->was_withholding && withheld_count == 0)
		batch_hurry(batch);
	if (!batch_is_due(batch, loop_now())) {
		following->loop.alarm_ms = batch->due_ms;
		return;
	}
	following->was_withholding = withheld_count > 0;
	batch_begin(batch);
	batch_take(batch, withheld_count);
	child_start(&following->loop.child,
		&(struct child_setup){
			.command_line = following->command_line,
			.environment = batch->environment,
			.has_input = true,
			.input = bytes_of(batch->input, batch->input_len),
		});
}

/* Reports that the program has failed, unless that was told when it could not be run.
 */
static void
note_end(struct following *following)
{
	int status = following->loop.status;

	following->has_ended = following->follower->ends_after_first &&
			       (status == 0 || following->batch.retry_ms == 0);
	batch_end(&following->batch, status != 0, loop_now());
	if (!following->has_ended && status != 0 && status != CHILD_NOT_FOUND &&
		status != CHILD_NOT_RUNNABLE) {
		report(RUMOR_OK, "%s failed with exit status %d",
			following->command_line[0], status);
	}
}

/* Handles what comes next. */
static void
take_event(struct following *following)
{
	struct loop *loop = &following->loop;

	switch (loop_next(loop)) {
	case EVENT_SIGNAL:
		loop_end_by_signal(loop);
	case EVENT_UNREAD:
		following->has_ended = true;
		break;
	case EVENT_END:
		note_end(following);
		break;
	case EVENT_TIME:
		break;
	case EVENT_LOST:
	case EVENT_INPUT:
	case EVENT_DAEMON:
		output_flush();
		following->result = subscription_check(&following->subscription);
		break;
	}
	if (following->result == RUMOR_OK && !following->has_ended)
		run_program(following);
}

/* Tells what is there at the start, unless the node is not ready for that. */
static enum rumor_result
start(struct following *following, struct invocation *invocation)
{
	struct rumor_watch watch = following->follower->watch;
	enum rumor_result result;

	watch.handler = on_change;
	watch.context = following;
	result = subscription_start(&following->subscription, invocation, &watch);
	if (result != RUMOR_OK)
		return result;
	output_flush();
	run_program(following);
	return following->result;
}

enum rumor_result
follow(struct invocation *invocation, const struct follower *follower)
{
	bool has_program = invocation->command_line != NULL;
	struct following following = {
		.follower = follower,
		.command_line = invocation->command_line,
		.subscription = {.never_withholds =
					 invocation_has(invocation, "no-hold")},
	};
	enum rumor_result result = daemon_await(invocation, invocation->timeout_ms);

	if (result != RUMOR_OK)
		return result;
	batch_init(&following.batch, invocation);
	if (!follower->ends_after_first)
		batch_hurry(&following.batch);
	loop_init(&following.loop, invocation);
	following.loop.has_output = !has_program;
	if (has_program)
		loop_catch_signals(&following.loop);
	result = start(&following, invocation);
	while (result == RUMOR_OK && !following.has_ended && !output_failed()) {
		take_event(&following);
		result = following.result;
	}
	if (result == RUMOR_OK && has_program)
		result = (enum rumor_result)following.loop.status;
	loop_fini(&following.loop);
	batch_fini(&following.batch);
	return result;
}
