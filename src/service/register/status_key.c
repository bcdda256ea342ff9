/* SPDX-License-Identifier: MIT */
#include "service/register/status_key.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "cli/args/report.h"
#include "cli/run/daemon.h"
#include "cli/run/loop.h"
#include "format/field.h"
#include "service/format/registry.h"

/* The key outlasts the three days for which a dead member is remembered. Each renewal
 * wakes the watchers of the service on all hosts, so it is rare. */
#define RENEWAL_MS (UINT64_C(24) * 3600 * 1000)
#define TTL_MS (4 * RENEWAL_MS)

#define RETRY_MS 5000

/* So that a client which keeps deleting the key causes no storm. */
#define RETURN_MS 100

void
status_key_fini(struct status_key *status)
{
	free(status->key);
	free(status->text);
}

char *
status_key_name(const struct registration *registration)
{
	bool has_address = registration->has_fixed_address;

	return mem_format(SERVICE_ROOT "%s/%s:%" PRIu64 "%s%s", registration->name,
		registration->node, field_count(registration->value, "port"),
		has_address ? "@" : "",
		has_address ? field_text(registration->value, "address") : "");
}

static char *
encode(const struct registration *registration, const char *reason)
{
	json_auto_t *value = json_copy(registration->value);

	json_object_del(value, "owner");
	if (reason[0] != '\0')
		json_object_set_new(
			value, "reason", registry_reason(bytes_of_string(reason)));
	return json_dumps(value, JSON_COMPACT);
}

static void
write_key(struct status_key *status, struct rumor *rumor)
{
	const struct rumor_write write = {
		.key = status->key,
		.value = status->text,
		.value_len = strlen(status->text),
		.ttl_ms = TTL_MS,
	};
	enum rumor_result result = rumor_set(rumor, &write, NULL);

	status->due_ms =
		loop_now() +
		(result == RUMOR_OK || result == RUMOR_DENIED ? RENEWAL_MS : RETRY_MS);
}

void
status_key_update(struct status_key *status, const struct registration *registration,
	const char *reason)
{
	char *key = status_key_name(registration);

	/* The node has a new name. The former key would remain as a failing instance.
	 */
	if (status->key != NULL && strcmp(status->key, key) != 0 &&
		status_key_delete(status, registration->rumor) != RUMOR_OK) {
		status->due_ms = loop_now() + RETRY_MS;
		free(key);
		return;
	}

	char *text = encode(registration, reason);
	bool is_due = status->key == NULL || strcmp(status->text, text) != 0 ||
		      loop_now() >= status->due_ms;

	status_key_fini(status);
	status->key = key;
	status->text = text;
	if (is_due)
		write_key(status, registration->rumor);
}

void
status_key_hurry(struct status_key *status)
{
	if (status->due_ms > loop_now() + RETURN_MS)
		status->due_ms = loop_now() + RETURN_MS;
}

enum rumor_result
status_key_delete(struct status_key *status, struct rumor *rumor)
{
	enum rumor_result result =
		status->key != NULL ? rumor_delete(rumor, status->key, NULL) : RUMOR_OK;

	status->due_ms = 0;
	if (result != RUMOR_OK && result != RUMOR_NEGATIVE && result != RUMOR_DENIED)
		return result;
	free(status->key);
	status->key = NULL;
	return RUMOR_OK;
}

/* --- forgotten nodes --- */

struct sweep {
	struct rumor *rumor;
	const json_t *nodes;
};

/* Returns whether to continue. */
static bool
check_deletion(const struct rumor *rumor, enum rumor_result result)
{
	if (result == RUMOR_OK || result == RUMOR_NEGATIVE ||
		result == RUMOR_CONFLICT || result == RUMOR_DENIED)
		return true;
	report_note(
		"warning: cannot delete the keys of forgotten nodes below " SERVICE_ROOT
		": %s",
		rumor_error_text(rumor));
	return false;
}

static bool
sweep_key(void *context, const char *key, const void *value, size_t value_len,
	const char *)
{
	const struct sweep *sweep = context;
	const char *problem;
	json_auto_t *item = registry_decode(key, bytes_of(value, value_len), &problem);

	if (item == NULL || registry_kind_of(item) == REGISTRY_ENTRY ||
		json_object_get(sweep->nodes, field_text(item, "node")) == NULL)
		return true;
	/* A condition would need a quorum, which may be what the forget is to restore.
	 */
	return check_deletion(sweep->rumor, daemon_delete(sweep->rumor, key, NULL));
}

void
status_keys_delete_of(struct rumor *rumor, const json_t *nodes)
{
	check_deletion(rumor, rumor_list(rumor, SERVICE_ROOT, sweep_key,
				      &(struct sweep){rumor, nodes}));
}
