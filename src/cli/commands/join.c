/* SPDX-License-Identifier: MIT */
#include <netdb.h>
#include <stdlib.h>
#include <string.h>

#include "base/address.h"
#include "base/err.h"
#include "base/host_port.h"
#include "base/mem.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/commands/wait.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
#include "cli/run/loop.h"
#include "client/rumor.h"
#include "format/field.h"
#include "format/invitation_text.h"

#define PORT_DEFAULT 7117

#define INVITATION_ADVICE                                                            \
	"hosts with a different cluster key do not respond; to add a new HOST, run " \
	"on a member: rumor invite | ssh HOST sudo rumor accept"

/* Reports the addresses that were refused. */
static enum rumor_result
show(struct invocation *invocation, const json_t *answer)
{
	const json_t *items = json_object_get(answer, "items");
	enum rumor_result result = RUMOR_OK;

	for (size_t i = 0; i < json_array_size(items); i++) {
		const json_t *item = json_array_get(items, i);

		if (invocation_has(invocation, "json"))
			output_json(item);
		if (json_object_get(item, "reason") != NULL) {
			result = report(RUMOR_NEGATIVE, "cannot join %s: %s",
				field_text(item, "address"),
				field_text(item, "reason"));
		}
	}
	return result;
}

/* A daemon that was installed a moment ago has a key of its own, and hears nobody. */
static enum rumor_result
await_answer(struct invocation *invocation)
{
	json_auto_t *joined = json_pack("{s:i}", "members", 2);
	enum rumor_result result = wait_for(invocation, joined, NULL);

	if (result == RUMOR_TIMEOUT)
		report_note(INVITATION_ADVICE);
	return result;
}

/* Adds the addresses of the live members to a set. */
static enum rumor_result
list_live_addresses(struct invocation *invocation, json_t *addresses)
{
	json_auto_t *list = nullptr;
	json_t *member;
	size_t i;
	enum rumor_result result = daemon_ask(invocation, "member.list", NULL, &list);

	json_array_foreach(json_object_get(list, "items"), i, member)
	{
		if (strcmp(field_text(member, "state"), "alive") == 0)
			json_object_set_new(
				addresses, field_text(member, "address"), json_true());
	}
	return result;
}

static bool
resolves_to(const char *operand, const json_t *addresses)
{
	char text[ADDRESS_TEXT_SIZE];
	struct addrinfo *list = NULL;
	struct host_port name;
	struct address address;
	bool is_found = false;

	if (address_parse(operand, PORT_DEFAULT, &address) == ERR_OK)
		return json_object_get(addresses, address_format(&address, text)) !=
		       NULL;
	if (host_port_parse(operand, PORT_DEFAULT, &name) != ERR_OK ||
		getaddrinfo(name.host, NULL, NULL, &list) != 0)
		return false;
	for (const struct addrinfo *at = list; at != NULL; at = at->ai_next) {
		if (getnameinfo(at->ai_addr, at->ai_addrlen, text, sizeof(text), NULL,
			    0, NI_NUMERICHOST) != 0)
			continue;

		char *full = mem_format(at->ai_family == AF_INET6 ? "[%s]:%u" : "%s:%u",
			text, name.port);

		is_found |= json_object_get(addresses, full) != NULL;
		free(full);
	}
	freeaddrinfo(list);
	return is_found;
}

/* A node with other members has a peer whether or not the addresses respond. */
static enum rumor_result
await_new_member(const struct invocation *invocation, const json_t *known)
{
	unsigned wait_ms = invocation->timeout_ms < RUMOR_TIMEOUT_MS
				   ? invocation->timeout_ms
				   : RUMOR_TIMEOUT_MS;
	uint64_t until_ms = loop_now() + wait_ms;
	json_auto_t *answer = nullptr;
	size_t known_count = 0;

	while (known_count < invocation->operand_count &&
		resolves_to(invocation->operands[known_count], known))
		known_count++;
	if (known_count == invocation->operand_count)
		return RUMOR_OK;

	json_auto_t *params =
		json_pack("{sI}", "members", (json_int_t)json_object_size(known) + 1);

	enum rumor_result result = daemon_wait(
		invocation->rumor, "cluster.wait", params, until_ms, &answer);

	if (result == RUMOR_TIMEOUT)
		return report(result, "no new member has joined; " INVITATION_ADVICE);
	return result == RUMOR_OK ? result : report_failure(invocation, result, NULL);
}

static enum rumor_result
run(struct invocation *invocation)
{
	json_t *addresses = json_array();

	json_object_set_new(invocation->params, "addresses", addresses);
	for (size_t i = 0; i < invocation->operand_count; i++) {
		const char *address = invocation->operands[i];

		/* As addresses, its words would be printed and sent to the resolver.
		 * The status is that for rejecting some of the addresses, or all. */
		if (strstr(address, INVITATION_HEAD) != NULL)
			return report(invocation->operand_count > 1 ? RUMOR_NEGATIVE
								    : RUMOR_INVALID,
				"this is an invitation, not an address; pass it to "
				"rumor accept");
		if (json_array_append_new(addresses, json_string(address)) != 0)
			return report_usage(
				invocation, "%s is not valid UTF-8", address);
	}

	json_auto_t *known = json_object();
	enum rumor_result result = list_live_addresses(invocation, known);

	if (result == RUMOR_OK)
		result = daemon_call(invocation);
	if (result == RUMOR_OK)
		result = await_answer(invocation);
	if (result == RUMOR_OK && json_object_size(known) > 1)
		result = await_new_member(invocation, known);
	return result;
}

const struct command command_join = {
	.name = "join",
	.operands = "ADDRESS...",
	.summary = "contact members; to add a host, use invite",
	.examples = "rumor join web2:7117",
	.text = "ADDRESS is a host name or IP address with an optional :PORT (default "
		"7117). The members must have this host's cluster key; a new host "
		"obtains it through `rumor invite`. The exit status is 1 if some "
		"addresses were rejected, 2 if all were, and 4 if no new member joins. "
		"See rumor-accept(1).",
	.options = only_json,
	.run = run,
	.method = "member.join",
	.show = show,
};
