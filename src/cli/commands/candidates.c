/* SPDX-License-Identifier: MIT */
#include "cli/commands/candidates.h"

#include <inttypes.h>
#include <stdcountof.h>
#include <jansson.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "cli/args/command.h"
#include "cli/commands/addons.h"
#include "cli/commands/keys.h"
#include "cli/commands/table.h"
#include "cli/io/output.h"
#include "cli/run/prefix.h"
#include "client/rumor.h"
#include "format/field.h"

/* Somebody waits at the prompt. */
#define TIMEOUT_MS 500

/* More would not help to choose. */
#define COUNT_MAX 200

/* Longer than any key that is shown. */
#define KEY_SIZE 1024

void
candidate_offer(const struct typed *typed, const char *word, const char *description)
{
	if (strncmp(word, typed->text, strlen(typed->text)) != 0 ||
		(typed->has_options && word[0] == '-'))
		return;
	output_text(typed->lead);
	output_text(word);
	if (description != NULL) {
		output_text("\t");
		output_text(description);
	}
	output_text("\n");
}

/* --- keys --- */

struct offer {
	const struct typed *typed;
	const char *root;
	bool is_path;
	char start[KEY_SIZE]; /* the root and what was typed */
	int count;
};

static bool
offer_child(void *context, const char *child)
{
	struct offer *offer = context;
	char key[KEY_SIZE];

	if (strncmp(child, offer->start, strlen(offer->start)) != 0)
		return true;
	snprintf(key, sizeof(key), "%s", child);

	char *slash = strchr(key + strlen(offer->start), '/');

	if (slash != NULL && !offer->is_path)
		*slash = '\0';
	if (!addons_is_reserved(key))
		candidate_offer(offer->typed, key + strlen(offer->root), NULL);
	return ++offer->count < COUNT_MAX;
}

/* Keys are offered like files: up to the next slash. `root` stands before each key but
 * is not typed. `is_path` tells that candidates keep their slash, as something follows
 * it. */
static void
offer_keys(
	struct rumor *rumor, const struct typed *typed, const char *root, bool is_path)
{
	struct offer offer = {.typed = typed, .root = root, .is_path = is_path};

	if (snprintf(offer.start, KEY_SIZE, "%s%s", root, typed->text) >= KEY_SIZE)
		return;

	/* The daemon takes "@web1" for that node alone, without web10. */
	bool is_node = offer.start[0] == '@' && strchr(offer.start, '/') == NULL;

	/* Completion offers what it gets, and never prints an error. */
	(void)prefix_list_children(
		rumor, is_node ? "@" : offer.start, NULL, offer_child, &offer);
}

/* Offers names of facts that this node has. */
static void
offer_facts(struct rumor *rumor, const struct typed *typed)
{
	json_auto_t *info = nullptr;
	char root[KEY_SIZE];

	if (rumor_call(rumor, "server.info", NULL, &info) != RUMOR_OK)
		return;
	snprintf(root, sizeof(root), "@%s/", field_text(info, "node"));
	offer_keys(rumor, typed, root, true);
}

static void
offer_any_key(struct rumor *rumor, const struct typed *typed)
{
	static const char self[] = "@self/";

	/* The daemon lists the facts of this node by its name. */
	if (strncmp(typed->text, self, strlen(self)) == 0) {
		char lead[KEY_SIZE];
		struct typed rest = {.lead = lead, .text = typed->text + strlen(self)};

		snprintf(lead, sizeof(lead), "%s%s", typed->lead, self);
		offer_facts(rumor, &rest);
		return;
	}
	offer_keys(rumor, typed, "", true);
	if (typed->text[0] == '@')
		candidate_offer(typed, self, NULL);
}

/* --- others --- */

static void
offer_members(struct rumor *rumor, const struct typed *typed)
{
	json_auto_t *answer = nullptr;
	size_t i;
	json_t *member;

	if (rumor_call(rumor, "member.list", NULL, &answer) != RUMOR_OK)
		return;
	json_array_foreach(json_object_get(answer, "items"), i, member)
	{
		candidate_offer(
			typed, field_text(member, "name"), field_text(member, "state"));
	}
}

/* Offers the keys that seal the traffic. */
static void
offer_numbers(struct rumor *rumor, const struct typed *typed)
{
	json_auto_t *answer = nullptr;
	size_t i;
	json_t *key;

	if (rumor_call(rumor, "keys.list", NULL, &answer) != RUMOR_OK)
		return;
	json_array_foreach(json_object_get(answer, "items"), i, key)
	{
		char number[24];

		snprintf(
			number, sizeof(number), "%" PRIu64, field_count(key, "number"));
		candidate_offer(typed, number, field_text(key, "kind"));
	}
}

static void
offer_methods(struct rumor *rumor, const struct typed *typed)
{
	json_auto_t *info = nullptr;
	size_t i;
	json_t *method;

	if (rumor_call(rumor, "server.info", NULL, &info) != RUMOR_OK)
		return;
	json_array_foreach(json_object_get(info, "methods"), i, method)
	{
		candidate_offer(typed, json_string_value(method), NULL);
	}
}

/* --- by placeholder --- */

static const struct {
	const char *placeholder;
	void (*offer)(struct rumor *rumor, const struct typed *typed);
} sources[] = {
	{"FACT", offer_facts},
	{"KEY", offer_any_key},
	{"METHOD", offer_methods},
	{"NODE", offer_members},
	{"NUMBER", offer_numbers},
	{"PREFIX", offer_any_key},
};

void
candidates_write(const struct typed *typed, const char *placeholder, const char *socket)
{
	const char *prefix = addons_name_prefix(placeholder);
	struct rumor *rumor;

	if (strcmp(placeholder, "FILE") == 0 || strcmp(placeholder, "DIRECTORY") == 0 ||
		strcmp(placeholder, "PATH") == 0 ||
		strcmp(placeholder, "SSH_KEY") == 0 ||
		strcmp(placeholder, "FROM") == 0 || strcmp(placeholder, "TO") == 0) {
		output_text("\tfiles\n");
		return;
	}
	if (strcmp(placeholder, "COMMAND") == 0) {
		for (size_t i = 0; commands[i] != NULL; i++) {
			const struct command *command = commands[i];

			candidate_offer(typed, command->name, command->summary);
		}
		return;
	}
	if (strcmp(placeholder, "ACTION") == 0) {
		for (const struct key_action *action = key_actions;
			action->name != NULL; action++)
			candidate_offer(typed, action->name, action->summary);
		return;
	}
	addons_offer_words(typed, placeholder);
	if (prefix != NULL && rumor_open(socket, TIMEOUT_MS, &rumor) == RUMOR_OK) {
		offer_keys(rumor, typed, prefix, false);
		rumor_close(rumor);
	}
	for (size_t i = 0; i < countof(sources); i++) {
		if (strcmp(sources[i].placeholder, placeholder) == 0 &&
			rumor_open(socket, TIMEOUT_MS, &rumor) == RUMOR_OK) {
			sources[i].offer(rumor, typed);
			rumor_close(rumor);
		}
	}
}
