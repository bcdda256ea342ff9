/* SPDX-License-Identifier: MIT */
#include "cli/run/events.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#include "base/mem.h"
#include "base/timestamp.h"
#include "cli/run/hint.h"
#include "os/clock.h"

enum rumor_result
event_check_name(const struct invocation *invocation)
{
	const char *name = invocation->operands[0];

	if (hint_has_empty_part(name))
		return report_usage(invocation, "the name %s " HINT_EMPTY_PART, name);
	return name[0] != '\0' ? RUMOR_OK : report_usage(invocation, "NAME is empty");
}

void
event_make_id(char id[EVENT_ID_SIZE])
{
	char time[TIMESTAMP_TEXT_SIZE];
	uint32_t number = 0;

	/* Without random numbers the time alone has to do. */
	if (getrandom(&number, sizeof(number), 0) < 0)
		number = 0;
	snprintf(id, EVENT_ID_SIZE, "%s-%08x", timestamp_format(clock_wall_ms(), time),
		number);
}

const char *
event_rest(const char *key, const char *root, const char *name)
{
	const char *rest = key + strlen(root) + strlen(name) + 1;

	return strchr(rest, '/') == NULL ? rest : NULL;
}

enum rumor_result
event_write(struct invocation *invocation, const char *root, const char *id,
	uint64_t ttl_ms)
{
	const char *payload =
		invocation->operand_count > 1 ? invocation->operands[1] : "";
	char *key = mem_format("%s%s/%s", root, invocation->operands[0], id);
	const struct rumor_write write = {
		.key = key,
		.value = payload,
		.value_len = strlen(payload),
		.ttl_ms = ttl_ms,
	};
	enum rumor_result result = rumor_set(invocation->rumor, &write, NULL);

	free(key);
	return result == RUMOR_OK
		       ? result
		       : report_failure(invocation, result, invocation->operands[0]);
}
