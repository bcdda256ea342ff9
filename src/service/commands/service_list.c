/* SPDX-License-Identifier: MIT */
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/io/output.h"
#include "cli/run/batch.h"
#include "cli/run/daemon.h"
#include "client/rumor.h"
#include "format/field.h"
#include "os/option.h"
#include "service/commands/service.h"
#include "service/format/instance.h"
#include "service/format/registry.h"
#include "service/listing/listing.h"
#include "service/listing/listing_file.h"

#define FORMATS "text, json, hosts, zone or prometheus"
#define DOMAIN_DEFAULT "service.internal"

/* Leaves room for a tag and a service in a DNS name of 253 characters. */
#define DOMAIN_LEN_MAX 125

static bool
is_domain(const char *domain)
{
	char *copy = mem_copy_string(domain);
	bool is_valid = strlen(domain) <= DOMAIN_LEN_MAX;

	for (char *rest = copy; rest != NULL && is_valid;)
		is_valid = instance_is_label(strsep(&rest, "."));
	free(copy);
	return is_valid;
}

static enum rumor_result
read_format(const struct invocation *invocation, struct listing *listing)
{
	const char *name = invocation_option(invocation, "format");
	const char *domain = invocation_option(invocation, "domain");

	if (name == NULL)
		name = invocation_has(invocation, "json") ? "json" : "text";
	listing->format = listing_formats;
	while (listing->format->name != NULL &&
		strcmp(listing->format->name, name) != 0)
		listing->format++;
	if (listing->format->name == NULL)
		return report_usage(
			invocation, "unknown format %s; expected " FORMATS, name);
	if (domain != NULL && !listing->format->is_dns)
		return report_usage(
			invocation, "--domain requires --format hosts or zone");
	if (listing->has_all && listing->format->is_dns)
		return report_usage(invocation,
			"--all cannot be used with --format %s, which has no states",
			name);
	if (domain != NULL && !is_domain(domain))
		return report_usage(invocation,
			"invalid domain \"%s\": expected a lowercase name such "
			"as " DOMAIN_DEFAULT,
			domain);
	listing->domain = domain != NULL ? domain : DOMAIN_DEFAULT;
	return RUMOR_OK;
}

static enum rumor_result
check_mode(const struct invocation *invocation)
{
	bool has_program = invocation->command_line != NULL;

	if (invocation_has(invocation, "retry") && !has_program)
		return report_usage(invocation, "--retry requires -- PROGRAM");
	if (invocation_has(invocation, "watch") &&
		!invocation_has(invocation, "output"))
		return report_usage(invocation, "--watch requires --output FILE");
	if (!invocation_has(invocation, "watch") &&
		(has_program || invocation_has(invocation, "debounce") ||
			invocation_has(invocation, "no-hold")))
		return report_usage(invocation,
			"--debounce, --no-hold and -- PROGRAM require --watch");
	return service_check_arguments(invocation);
}

static bool
take_item(void *context, const char *key, const void *value, size_t value_len,
	const char *version)
{
	(void)version;
	listing_put(context, key, bytes_of(value, value_len));
	return true;
}

static bool
covers_instance(const json_t *maintenance, json_t *items)
{
	const char *name = field_string(maintenance, "name");
	const char *key;
	json_t *item;

	json_object_foreach(items, key, item)
	{
		if (strcmp(field_text(item, "node"), field_text(maintenance, "node")) ==
				0 &&
			(name == NULL || strcmp(field_text(item, "name"), name) == 0) &&
			registry_kind_of(item) != REGISTRY_MAINTENANCE)
			return true;
	}
	return false;
}

/* Maintenance that was never ended would surprise whoever starts the service. */
static void
note_idle_maintenance(const struct listing *listing)
{
	const char *key;
	json_t *item;

	output_flush();
	json_object_foreach(listing->items, key, item)
	{
		const char *name = field_string(item, "name");
		const char *reason = field_text(item, "reason");

		if (registry_kind_of(item) == REGISTRY_MAINTENANCE &&
			strstr(key, SERVICE_NODE_DISABLED) == NULL &&
			!covers_instance(item, listing->items))
			report_note("%s is disabled on %s%s%s",
				name != NULL ? name : "every service",
				field_text(item, "node"), reason[0] != '\0' ? ": " : "",
				reason);
	}
}

static enum rumor_result
read_listing(struct listing *listing, struct invocation *invocation)
{
	struct rumor *rumor = invocation->rumor;
	enum rumor_result result = RUMOR_OK;

	listing_add_prefixes(listing, rumor);
	for (size_t i = 0; i < listing->prefix_count && result == RUMOR_OK; i++)
		result = rumor_list(rumor, listing->prefixes[i], take_item, listing);
	if (result != RUMOR_OK)
		return result;
	if (listing->has_all)
		return daemon_member_states(rumor, listing->member_states);

	json_auto_t *entries = listing_entries(listing);

	/* The common case needs no list of the members, which can be long. */
	return invocation->operand_count > 0 && json_object_size(entries) > 0
		       ? RUMOR_OK
		       : listing_update_kept(listing, rumor);
}

static enum rumor_result
print(struct listing *listing, struct invocation *invocation)
{
	enum rumor_result result = daemon_connect(invocation);

	if (result != RUMOR_OK)
		return result;
	result = read_listing(listing, invocation);
	if (result != RUMOR_OK)
		return report_failure(invocation, result, NULL);

	bool lacks_service = json_object_size(listing->isolation.kept) > 0;

	/* Whoever asks whether a service is up must not get a dead instance. */
	if (!invocation_has(invocation, "keep-when-isolated"))
		json_object_clear(listing->isolation.kept);

	char *text = listing_render(listing, NULL);

	output_text(text);
	free(text);
	if (listing->has_all && listing->tags == NULL)
		note_idle_maintenance(listing);
	if (listing->count == 0 || lacks_service)
		result = listing_check_reach(listing, invocation);
	if (listing->count > 0 || result != RUMOR_OK)
		return result;
	return report_nothing(invocation, "no %s instance of %s%s",
		listing->has_all ? "registered" : "healthy",
		invocation->operand_count > 0 ? invocation->operands[0] : "any service",
		listing->tags != NULL ? " has these tags" : "");
}

static enum rumor_result
run(struct invocation *invocation)
{
	struct listing listing = {
		.tags = json_object_get(invocation->params, "tags"),
		.has_all = invocation_has(invocation, "all"),
	};
	enum rumor_result result = check_mode(invocation);

	if (result == RUMOR_OK)
		result = read_format(invocation, &listing);
	if (result != RUMOR_OK)
		return result;

	char *prefix = invocation->operand_count > 0
			       ? mem_format(SERVICE_ROOT "%s/", invocation->operands[0])
			       : mem_copy_string(SERVICE_ROOT);

	listing.prefixes[listing.prefix_count++] = prefix;
	listing_init(&listing, invocation);
	result = invocation_has(invocation, "output")
			 ? listing_file_run(&listing, invocation)
			 : print(&listing, invocation);
	listing_fini(&listing);
	free(prefix);
	return result;
}

static const struct option_entry options[] = {
	{.name = "all",
		.summary = "also instances that are not passing, with all states"},
	{"tag", "TAG", "only instances with this tag; can be repeated", .param = "tags",
		.is_list = true},
	{"format", "TYPE", FORMATS, .excludes = "json"},
	{.name = "domain",
		.argument = "DOMAIN",
		.summary = "the domain for DNS (" DOMAIN_DEFAULT ")"},
	{"output", "FILE", "replace FILE instead of printing", .letter = 'o'},
	{.name = "watch", .summary = "keep FILE current"},
	{.name = "no-hold", .summary = "remove instances even if the state was lost"},
	OPTION_KEEP_WHEN_ISOLATED("all"),
	BATCH_OPTIONS,
	OPTION_ALLOW_EMPTY,
	OPTION_JSON,
	{0},
};

const struct command command_service_list = {
	.name = "service list",
	.operands = "[SERVICE] [-- PROGRAM...]",
	.summary = "print the healthy instances, or keep them in a file",
	.examples = "rumor service list web\n"
		    "rumor service list --all",
	.text = "Each row is the service, ADDRESS:PORT, the node and the tags, "
		"separated by tabs; --all adds the state and its reason. The exit "
		"status is 1 if nothing matches, unless --allow-empty is given. With "
		"--output and --watch, the command keeps running, and runs PROGRAM at "
		"startup and after each change of FILE.",
	.options = options,
	.run = run,
};
