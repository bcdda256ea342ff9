/* SPDX-License-Identifier: MIT */
#include "conf/conf.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "base/address.h"
#include "base/bytes.h"
#include "base/mem.h"
#include "base/printable.h"
#include "base/text.h"
#include "conf/rule.h"
#include "conf/value.h"

/* Longer than every known name. */
#define NAME_SIZE 64

/* Room for a path and a reason; what is longer is cut. */
#define MESSAGE_SIZE 4352

/* The most bytes of a request without its value. */
#define REQUEST_OVERHEAD 4096

/* See `tombstone_life_ms` in gossip/settings.h. */
#define TOMBSTONE_LIFE_DEFAULT_MS (UINT64_C(90) * 24 * 3600 * 1000)

/* Sets the fields in the first `size` bytes of a struct conf, which begins with its
 * settings. */
static void
set_defaults(struct settings *settings, size_t size)
{
	char reason[CONF_REASON_SIZE];

	static_assert(offsetof(struct conf, settings) == 0, "keys find their fields");
	settings->software = "";
	settings->tombstone_life_ms = TOMBSTONE_LIFE_DEFAULT_MS;
	for (const struct conf_key *key = conf_keys; key->name != NULL; key++) {
		enum err err = key->offset < size
				       ? value_parse(key, key->value, settings, reason)
				       : ERR_OK;

		assert(err == ERR_OK);
	}
}

struct settings
settings_default(void)
{
	struct settings settings = {0};

	set_defaults(&settings, sizeof(settings));
	return settings;
}

struct conf *
conf_new(void)
{
	struct conf *conf = mem_new(sizeof(*conf));

	set_defaults(&conf->settings, sizeof(*conf));
	return conf;
}

void
conf_free(struct conf *conf)
{
	if (conf == NULL)
		return;
	for (size_t i = 0; i < CONF_KEY_COUNT_MAX; i++) {
		free(conf->sources[i].text);
		free(conf->sources[i].origin);
	}
	for (size_t i = 0; i < conf->rule_source_count; i++) {
		free(conf->rule_sources[i].text);
		free(conf->rule_sources[i].origin);
		free(conf->rule_sources[i].dropped_by);
	}
	free(conf->rule_sources);
	for (size_t i = 0; i < conf->message_count; i++)
		free(conf->messages[i].text);
	free(conf->messages);
	free(conf->cluster.join.text);
	free(conf->history.exclude.text);
	rules_fini(&conf->control.rules);
	free(conf);
}

const char *
conf_text(const struct conf *conf, const struct conf_key *key)
{
	const char *text = conf->sources[key - conf_keys].text;

	return text != NULL ? text : key->value;
}

const char *
conf_origin(const struct conf *conf, const struct conf_key *key)
{
	return conf->sources[key - conf_keys].origin;
}

void
conf_tell(struct conf *conf, int level, const char *format, ...)
{
	char text[MESSAGE_SIZE];
	va_list args;

	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);

	/* The first error is always reported. */
	if (conf->message_count > CONF_MESSAGE_COUNT_MAX &&
		(conf->has_error || level != LOG_ERR))
		return;
	if (conf->message_count == CONF_MESSAGE_COUNT_MAX)
		snprintf(text + strlen(text), sizeof(text) - strlen(text),
			" (further messages are omitted)");
	conf->has_error = conf->has_error || level == LOG_ERR;
	conf->messages = mem_resize(
		conf->messages, conf->message_count + 1, sizeof(conf->messages[0]));
	conf->messages[conf->message_count++] =
		(struct conf_message){level, printable_string(text)};
}

/* --- changing it --- */

const struct conf_key *
conf_find(struct conf *conf, const char *name, const char *origin)
{
	const struct conf_key *key = conf_key_find(name);
	const struct conf_key *near;

	if (key != NULL)
		return key;
	if (conf_key_was_removed(name)) {
		conf_tell(conf, LOG_WARNING,
			"%s: warning: %s is obsolete and has no effect", origin, name);
		return NULL;
	}
	near = conf_key_nearest(name);
	if (near == NULL)
		conf_tell(conf, LOG_ERR, "%s: unknown setting `%s`", origin, name);
	else
		conf_tell(conf, LOG_ERR, "%s: unknown setting `%s`; did you mean `%s`?",
			origin, name, near->name);
	return NULL;
}

/* Returns both lists as one; free() it. */
static char *
append(const char *items, const char *more)
{
	size_t size = strlen(items) + strlen(more) + sizeof(", ");
	bool is_both = items[0] != '\0' && more[0] != '\0';
	char *text = mem_new(size);

	snprintf(text, size, "%s%s%s", items, is_both ? ", " : "", more);
	return text;
}

/* A path or a key prefix may contain any space, so a valid value is left as it is. */
static enum err
parse_pasted(const struct conf_key *key, char *value, struct conf *conf, char *reason)
{
	enum err err = value_parse(key, value, conf, reason);

	if (err == ERR_OK || !text_simplify(value))
		return err;

	struct bytes trimmed = text_trim(bytes_of_string(value));

	memmove(value, trimmed.data, trimmed.len);
	value[trimmed.len] = '\0';
	return value_parse(key, value, conf, reason);
}

/* To be called after an assignment to control.rules, which had `old_count` rules. */
static void
track_rules(struct conf *conf, size_t old_count, bool adds, const char *origin)
{
	const struct control_rules *rules = &conf->control.rules;
	size_t count = conf->rule_source_count;

	for (size_t i = count - old_count; i < count && !adds; i++)
		conf->rule_sources[i].dropped_by = mem_copy_string(origin);
	for (size_t i = adds ? old_count : 0; i < rules->count; i++) {
		conf->rule_sources = mem_resize(
			conf->rule_sources, count + 1, sizeof(conf->rule_sources[0]));
		conf->rule_sources[count++] = (struct conf_rule_source){
			.text = mem_copy_string(rules->items[i].text),
			.origin = mem_copy_string(origin),
			.denies = rules->items[i].denies,
		};
	}
	conf->rule_source_count = count;
}

void
conf_assign(struct conf *conf, const struct conf_key *key, const char *text, bool adds,
	const char *origin)
{
	char reason[CONF_REASON_SIZE] = "cannot append with `+=`: not a list";
	size_t rule_count = rules_count_configured(&conf->control.rules);
	struct conf_source *source;
	char *value;

	if (key == NULL)
		return;
	source = &conf->sources[key - conf_keys];
	value = append(adds ? conf_text(conf, key) : "", text);
	if ((adds && !conf_key_is_list(key)) ||
		parse_pasted(key, value, conf, reason) != ERR_OK) {
		conf_tell(conf, LOG_ERR, "%s: %s: %s", origin, key->name, reason);
		free(value);
		return;
	}
	/* The keys of an earlier list may be secrets. */
	if (key->type == CONF_PREFIXES && !adds && source->text != nullptr &&
		source->text[0] != '\0' && strcmp(source->text, value) != 0)
		conf_tell(conf, LOG_ERR,
			"%s: %s: `=` drops the list of %s; use `+=` to keep it, or "
			"remove it there",
			origin, key->name, source->origin);
	free(source->text);
	free(source->origin);
	*source = (struct conf_source){value, mem_copy_string(origin)};
	if (key->type == CONF_RULES)
		track_rules(conf, rule_count, adds, origin);
}

void
conf_set(struct conf *conf, const char *assignment)
{
	const char *equals = strchr(assignment, '=');
	char name[NAME_SIZE];

	if (equals == NULL) {
		conf_tell(conf, LOG_ERR,
			CONF_COMMAND_LINE
			": expected section.setting=value, not `%.60s`",
			assignment);
		return;
	}

	bool adds = equals > assignment && equals[-1] == '+';

	snprintf(name, sizeof(name), "%.*s", (int)(equals - adds - assignment),
		assignment);
	conf_assign(conf, conf_find(conf, name, CONF_COMMAND_LINE), equals + 1, adds,
		CONF_COMMAND_LINE);
}

/* --- the whole --- */

static void
tell_contradiction(struct conf *conf, const char *name, const char *relation,
	const char *other_name)
{
	const struct conf_key *key = conf_key_find(name);
	const struct conf_key *other = conf_key_find(other_name);
	const char *origin = conf_origin(conf, key);

	/* The defaults do not contradict each other, so one of the two was set. */
	conf_tell(conf, LOG_ERR, "%s: %s (%.80s) %s %s (%.80s)",
		origin != NULL ? origin : conf_origin(conf, other), name,
		conf_text(conf, key), relation, other_name, conf_text(conf, other));
}

static void
find_contradictions(struct conf *conf)
{
	const struct settings *settings = &conf->settings;
	const struct control_settings *control = &conf->control;
	/* Base64 makes four characters of three bytes. */
	size_t line_size = (settings->value_size_max + 2) / 3 * 4 + REQUEST_OVERHEAD;

	if (settings->probe_timeout_min_us > settings->probe_timeout_us)
		tell_contradiction(conf, "failure.probe_timeout_min", "exceeds",
			"failure.probe_timeout");
	if (settings->probe_timeout_us > settings->probe_interval_us)
		tell_contradiction(conf, "failure.probe_timeout", "exceeds",
			"failure.probe_interval");
	if (settings->value_size_max > settings->state_size_max)
		tell_contradiction(conf, "limits.value_size_max", "exceeds",
			"limits.state_size_max");
	if (control->line_size_max < line_size)
		tell_contradiction(conf, "control.line_size_max",
			"is too small for a value of", "limits.value_size_max");
	if (strcmp(control->path, control->read_only_path) == 0)
		tell_contradiction(conf, "control.read_only_socket", "is the same as",
			"control.socket");
	if (control->audits && LOG_ERR + conf->log.level < LOG_NOTICE)
		tell_contradiction(conf, "control.audit",
			"logs messages that are suppressed by", "log.level");
}

static void
check_advertise(struct conf *conf)
{
	struct address *advertise = &conf->settings.address;

	if (address_is_none(advertise))
		return;
	if (advertise->port == 0)
		advertise->port = conf->node.bind.address.port;
	if (address_is_wildcard(advertise))
		conf_tell(conf, LOG_ERR,
			"%s: node.advertise: must not be a wildcard address",
			conf_origin(conf, conf_key_find("node.advertise")));
}

/* The daemon can start without them: other hosts may have them, and they can be created
 * later. A reload need not impose such a denial on all users. */
static void
report_unknown_subject(
	struct conf *conf, const struct control_rule *rule, const char *origin)
{
	const char *kind = rule->whom == RULE_FOR_USER ? "user" : "group";

	if (rule->denies && conf->is_for_reload)
		conf_tell(conf, LOG_ERR,
			"%s: control.rules: `%.80s`: no such %s on this host; create "
			"it, or correct the rule",
			origin, rule->text, kind);
	else
		conf_tell(conf, LOG_WARNING,
			"%s: warning: control.rules: `%.80s` %s: no such %s on this "
			"host",
			origin, rule->text,
			rule->denies ? "applies to all users, and fails a reload"
				     : "has no effect",
			kind);
}

static void
find_users_and_groups(struct conf *conf)
{
	const struct control_rules *rules = &conf->control.rules;
	size_t first = conf->rule_source_count - rules->count;

	for (size_t i = 0; i < rules->count; i++)
		if (rule_resolve(&rules->items[i]) != ERR_OK)
			report_unknown_subject(conf, &rules->items[i],
				conf->rule_sources[first + i].origin);
}

static void
find_displaced_rules(struct conf *conf)
{
	size_t cursor = 0;
	const char *text;

	while ((text = rules_next_displaced(&conf->control, &cursor)) != nullptr)
		conf_tell(conf, LOG_WARNING,
			"%s: warning: control.rules replaces the default rule `%s`; "
			"add it, or another rule for `%.*s`",
			conf_origin(conf, conf_key_find("control.rules")), text,
			(int)strcspn(text, " "), text);
}

static void
find_dropped_rules(struct conf *conf)
{
	for (size_t i = 0; i < conf->rule_source_count; i++) {
		const struct conf_rule_source *source = &conf->rule_sources[i];

		if (source->dropped_by != NULL &&
			!rules_contain(&conf->control.rules, source->text))
			conf_tell(conf, source->denies ? LOG_ERR : LOG_WARNING,
				"%s: %scontrol.rules: `=` drops the rule "
				"`%.80s` (%s); use `+=` to keep it, or remove it there",
				source->dropped_by,
				source->denies ? "" : "warning: ", source->text,
				source->origin);
	}
}

enum err
conf_check(struct conf *conf)
{
	/* After an error a key may have its default, which could contradict the others.
	 */
	if (!conf->has_error) {
		find_contradictions(conf);
		check_advertise(conf);
		/* An earlier check has added the built-in rules. */
		conf->control.rules.count =
			rules_count_configured(&conf->control.rules);
		find_dropped_rules(conf);
		find_users_and_groups(conf);
		find_displaced_rules(conf);
		rules_add_builtin(&conf->control);
	}
	return conf->has_error ? ERR_INVALID : ERR_OK;
}

bool
conf_seed_is_repeated(const struct conf_seeds *seeds, size_t index)
{
	for (size_t i = 0; i < index; i++)
		if (strcmp(seeds->items[i], seeds->items[index]) == 0)
			return true;
	return false;
}
