/* SPDX-License-Identifier: MIT */
#include "base/bytes.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/load/load.h"
#include "cli/load/load_batch.h"
#include "cli/load/load_parser.h"
#include "cli/load/load_stage.h"
#include "cli/run/daemon.h"
#include "client/rumor.h"

/* --- the items of the input --- */

enum rumor_result
load_pass_items(struct load *load,
	enum rumor_result (*screen)(struct load *, const struct entry *, bool *))
{
	struct load_stage *stage = &load->input.stage;
	uint64_t total = load->input.staged_count - stage->replaced_count;
	const char *verb = load->batch.is_dry_run ? "checked" : "loaded";
	enum rumor_result result = RUMOR_OK;
	struct load_item item;

	load_stage_rewind(stage);
	for (uint64_t i = 1; result == RUMOR_OK && load_stage_next(stage, &item); i++) {
		struct entry entry;
		bool is_wanted = true;

		load_entry_init(&entry, &load->batch, &item);
		if (screen != NULL)
			result = screen(load, &entry, &is_wanted);
		if (result == RUMOR_OK && is_wanted)
			result = load_batch_add(&load->batch, &entry);
		else
			load_entry_fini(&entry);
		if (i % LOAD_BATCH_COUNT == 0)
			report_progress(verb, i, i, total);
	}
	report_progress_end();
	if (result == RUMOR_OK)
		result = load_stage_result(stage);
	return result == RUMOR_OK ? load_batch_flush(&load->batch) : result;
}

/* --- keys that are not in the input --- */

struct listing {
	struct load *load;
	enum fate fate;
	enum rumor_result result; /* the first failure, which ends it */
};

static bool
add_unless_read(void *context, const json_t *item)
{
	struct listing *listing = context;
	struct load *load = listing->load;
	const char *key = field_text(item, "key");

	if (!field_is_true(item, "ephemeral") &&
		!load_stage_has(&load->input.stage, bytes_of_string(key)))
		listing->result =
			load_batch_add_other(&load->batch, key, listing->fate);
	return listing->result == RUMOR_OK;
}

enum rumor_result
load_pass_others(struct load *load, const char *prefix, enum fate fate)
{
	struct listing listing = {.load = load, .fate = fate};
	json_t *params = json_pack("{ss sb so*}", "prefix", prefix, "keys_only", true,
		"all", fate == FATE_EXTRA ? json_true() : NULL);
	enum rumor_result result = rumor_list_objects(
		load->invocation->rumor, params, add_unless_read, &listing);

	json_decref(params);
	if (listing.result != RUMOR_OK)
		return listing.result;
	if (result != RUMOR_OK)
		return report_failure(
			load->invocation, result, prefix[0] != '\0' ? prefix : NULL);
	result = load_stage_result(&load->input.stage);
	return result == RUMOR_OK ? load_batch_flush(&load->batch) : result;
}
