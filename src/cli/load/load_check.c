/* SPDX-License-Identifier: MIT */
#include <inttypes.h>

#include "base/bytes.h"
#include "cli/args/report.h"
#include "cli/load/load.h"
#include "cli/load/load_batch.h"
#include "cli/load/load_rules.h"
#include "cli/load/load_tally.h"
#include "cli/run/daemon.h"
#include "client/rumor.h"

/* --- limits and access --- */

static enum rumor_result
deny(const struct load *load, const struct entry *entry, const char *verb)
{
	const char *advice = rumor_is_read_only(load->invocation->rumor)
				     ? "requires root or the rumord group; try sudo"
				     : "see control.rules";

	if (entry->fate == FATE_REMOVE) {
		return report(RUMOR_DENIED,
			"%s: this user may not remove this key (%s)", entry->key,
			advice);
	}
	return report(RUMOR_DENIED,
		"%s:%" PRIu64 ": %s: this user may not %s this key (%s)",
		load->input.name, entry->item.line, entry->key, verb, advice);
}

/* Gets the keys that the user may only read, which is enough if they do not change. */
static enum rumor_result
deny_change(void *context, const struct entry *entry)
{
	bool changes = entry->fate == FATE_ADD || entry->fate == FATE_CHANGE ||
		       entry->fate == FATE_REMOVE;

	return changes ? deny(context, entry, "write") : RUMOR_OK;
}

static enum rumor_result
screen_entry(struct load *load, const struct entry *entry, bool *is_wanted)
{
	char space[LOAD_FULL_KEY_SIZE];
	struct bytes key = load_rules_full_key(&load->rules, entry->item.key, space);

	*is_wanted = false;
	if (entry->step == STEP_DONE) {
		if (entry->fate == FATE_REFUSED && !load->skips_refused)
			load_tally_add(&load->tally, entry);
		return RUMOR_OK;
	}
	if (entry->is_foreign)
		return load_rules_may_read(&load->rules, key)
			       ? RUMOR_OK
			       : deny(load, entry, "read");
	if (load_rules_may_write(&load->rules, key)) {
		load->write_size += key.len + entry->item.value.len;
		return RUMOR_OK;
	}
	/* Only then is the key read before it is written. */
	*is_wanted = load->batch.overwrites && load_rules_may_read(&load->rules, key);
	return *is_wanted ? RUMOR_OK : deny(load, entry, "write");
}

static enum rumor_result
check_keys(struct load *load)
{
	const char *mirror = load->input.mirror;
	enum rumor_result result;

	load->batch.done = deny_change;
	result = load_pass_items(load, screen_entry);
	if (result != RUMOR_OK)
		return result;
	if (load->tally.counts[FATE_REFUSED] > 0) {
		return report(RUMOR_REFUSED,
			"nothing was loaded; --skip-refused loads the other keys");
	}
	if (mirror != NULL &&
		!load_rules_may_write(&load->rules, bytes_of_string(mirror)))
		return load_pass_others(load, mirror, FATE_REMOVE);
	return RUMOR_OK;
}

/* --- room in the state --- */

/* Counts as the daemon does, which allows any write that does not enlarge the state. */
static enum rumor_result
add_growth(void *context, const struct entry *entry)
{
	struct load *load = context;
	uint64_t size = (uint64_t)entry->item.key.len + entry->item.value.len;

	if (entry->fate != FATE_ADD && entry->fate != FATE_CHANGE)
		return RUMOR_OK;
	load->state_size += size;
	load->state_size -= entry->replaced_size < load->state_size
				    ? entry->replaced_size
				    : load->state_size;
	if (size <= entry->replaced_size ||
		load->state_size <= load->rules.state_size_max)
		return RUMOR_OK;
	return report(RUMOR_REFUSED,
		"%s:%" PRIu64 ": %s: the state would exceed %" PRIu64
		" bytes (limits.state_size_max), so nothing was loaded; --skip-refused "
		"loads what fits",
		load->input.name, entry->item.line, entry->key,
		load->rules.state_size_max);
}

static enum rumor_result
check_room(struct load *load)
{
	json_t *status;
	enum rumor_result result =
		daemon_ask(load->invocation, "cluster.status", NULL, &status);

	if (result != RUMOR_OK)
		return result;
	load->state_size = field_count(status, "state_bytes");
	json_decref(status);
	/* Reading each key doubles the time, and is not needed if all would fit as new.
	 */
	if (load->state_size + load->write_size <= load->rules.state_size_max)
		return RUMOR_OK;
	load->batch.done = add_growth;
	return load_pass_items(load, NULL);
}

enum rumor_result
load_check(struct load *load)
{
	enum rumor_result result;

	load->batch.is_dry_run = true;
	result = check_keys(load);
	if (result != RUMOR_OK || load->skips_refused || load->write_size == 0 ||
		load->rules.state_size_max == 0)
		return result;
	return check_room(load);
}
