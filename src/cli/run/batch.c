/* SPDX-License-Identifier: MIT */
#include "cli/run/batch.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/units.h"
#include "cli/run/child.h"
#include "format/field.h"

/* The default of --retry. With --once, the caller gets the failure instead. */
constexpr uint64_t RETRY_MS = 10'000;

void
batch_init(struct batch *batch, const struct invocation *invocation)
{
	bool is_once = invocation_given(invocation, "once") != nullptr;

	*batch = (struct batch){
		.window_ms = BATCH_WINDOW_MS,
		.debounce_ms = field_count(invocation->params, "debounce_ms"),
		.retry_ms = invocation_number(
			invocation, "retry_ms", is_once ? 0 : RETRY_MS),
		.rows = json_object(),
	};
}

void
batch_fini(struct batch *batch)
{
	json_decref(batch->rows);
	json_decref(batch->last_rows);
}

void
batch_put(struct batch *batch, const char *key, struct bytes row)
{
	json_object_set_new_nocheck(batch->rows, key,
		json_stringn_nocheck((const char *)row.data, row.len));
}

void
batch_note_change(struct batch *batch, uint64_t now_ms)
{
	uint64_t quiet_ms = now_ms + batch->debounce_ms;
	uint64_t latest_ms;

	if (batch->first_ms == 0)
		batch->first_ms = now_ms;
	latest_ms = batch->first_ms + BATCH_DEBOUNCE_COUNT_MAX * batch->debounce_ms;
	if (batch->debounce_ms == 0)
		batch->due_ms = batch->first_ms + batch->window_ms;
	else
		batch->due_ms = quiet_ms < latest_ms ? quiet_ms : latest_ms;
	if (batch->due_ms < batch->hold_ms)
		batch->due_ms = batch->hold_ms;
}

void
batch_hurry(struct batch *batch)
{
	batch->due_ms = 1;
}

void
batch_note_reconnection(struct batch *batch)
{
	batch->is_back = true;
	if (batch->has_failed)
		batch_hurry(batch);
}

bool
batch_is_due(const struct batch *batch, uint64_t now_ms)
{
	return batch->due_ms != 0 && batch->due_ms <= now_ms;
}

void
batch_begin(struct batch *batch)
{
	batch->due_ms = batch->first_ms = 0;
	batch->has_failed = batch->is_back = false;
}

void
batch_start(struct batch *batch, struct loop *loop, char *const *command_line,
	size_t withheld_count)
{
	char run[32];
	char withheld[48];
	char *input;
	size_t input_len;
	FILE *stream = mem_open_stream(&input, &input_len);
	const char *key;
	json_t *row;

	json_object_foreach(batch->rows, key, row)
	{
		(void)fwrite(
			json_string_value(row), 1, json_string_length(row), stream);
	}
	(void)fclose(stream);
	json_decref(batch->last_rows);
	batch->last_rows = batch->rows;
	batch->rows = json_object();
	snprintf(run, sizeof(run), "RUMOR_RUN=%u", ++batch->run_count);
	snprintf(withheld, sizeof(withheld), "RUMOR_WITHHELD=%zu", withheld_count);
	child_start(&loop->child,
		&(struct child_setup){
			.command_line = command_line,
			.environment = (const char *const[]){run, withheld, NULL},
			.has_input = true,
			.input = bytes_of(input, input_len),
		});
	free(input);
}

void
batch_fail(struct batch *batch, uint64_t now_ms)
{
	bool is_back = batch->is_back;

	batch->has_failed = true;
	batch->is_back = false;
	if (is_back)
		batch_hurry(batch);
	else if (batch->retry_ms != 0 && batch->due_ms == 0)
		batch->due_ms = now_ms + batch->retry_ms;
}

char *
batch_describe_retry(const struct batch *batch, uint64_t now_ms)
{
	char text[UNITS_TEXT_SIZE];

	if (batch->due_ms == 0)
		return mem_copy_string("no retry until the next change (see --retry)");
	if (batch->due_ms <= now_ms)
		return mem_copy_string("retrying");
	return mem_format(
		"retrying in %s", units_round_duration(batch->due_ms - now_ms, text));
}

void
batch_end(struct batch *batch, bool has_failed, uint64_t now_ms)
{
	json_t *unapplied = batch->last_rows;

	batch->last_rows = NULL;
	if (has_failed && unapplied != NULL) {
		json_object_update(unapplied, batch->rows);
		json_decref(batch->rows);
		batch->rows = json_incref(unapplied);
	}
	json_decref(unapplied);
	if (has_failed)
		batch_fail(batch, now_ms);
}
