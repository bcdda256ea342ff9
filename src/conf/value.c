/* SPDX-License-Identifier: MIT */
#include "conf/value.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/address.h"
#include "base/bytes.h"
#include "base/endpoint.h"
#include "base/host_port.h"
#include "base/mem.h"
#include "base/size.h"
#include "base/units.h"
#include "conf/conf.h"
#include "conf/rule.h"
#include "control/api/settings.h"
#include "gossip/settings.h"

#define PORT_DEFAULT 7117

/* A longer value is cut when an error shows it. */
#define SHOWN "`%.60s`"

#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

__attribute__((format(printf, 2, 3))) static enum err
refuse(char reason[CONF_REASON_SIZE], const char *format, ...)
{
	va_list args;

	va_start(args, format);
	vsnprintf(reason, CONF_REASON_SIZE, format, args);
	va_end(args);
	return ERR_INVALID;
}

static enum err
parse_text(const struct conf_key *key, const char *text, void *field, char *reason)
{
	if (strlen(text) < strtoul(key->min, NULL, 10))
		return refuse(reason, "must not be empty");
	if (strlen(text) > strtoul(key->max, NULL, 10))
		return refuse(reason, SHOWN " is longer than %s bytes", text, key->max);
	if (bytes_has_control(bytes_of_string(text)))
		return refuse(reason, SHOWN " contains a control character", text);
	if (key->type == CONF_NAME &&
		text[strspn(text, LETTERS "0123456789._-")] != '\0') {
		return refuse(reason,
			SHOWN " may contain only letters, digits, `.`, `_` and `-`",
			text);
	}
	*(const char **)field = text;
	return ERR_OK;
}

static enum err
parse_word(const struct conf_key *key, const char *text, void *field, char *reason)
{
	const char *word = key->min;

	for (int place = 0;; place++) {
		size_t len = strcspn(word, ",");

		if (strlen(text) == len && memcmp(word, text, len) == 0) {
			*(int *)field = place;
			return ERR_OK;
		}
		if (word[len] == '\0')
			return refuse(
				reason, SHOWN " is not one of %s", text, key->min);
		word += len + 2;
	}
}

static enum err
parse_address(const struct conf_key *key, const char *text, void *field, char *reason)
{
	struct address address = {0};

	(void)key;
	if (text[0] != '\0' && address_parse(text, 0, &address) != ERR_OK) {
		return refuse(reason,
			SHOWN " is not an address, such as 192.0.2.1:7117 or "
			      "[2001:db8::1]:7117",
			text);
	}
	*(struct address *)field = address;
	return ERR_OK;
}

static enum err
parse_endpoint(const struct conf_key *key, const char *text, void *field, char *reason)
{
	struct endpoint endpoint;

	(void)key;
	if (text[0] == '\0')
		return refuse(reason, "must not be empty");
	if (endpoint_parse(text, PORT_DEFAULT, &endpoint) != ERR_OK) {
		return refuse(reason,
			SHOWN " is not an address or a network interface, such as "
			      "192.0.2.1:7117, [2001:db8::1]:7117 or eth1",
			text);
	}
	if (endpoint.address.port == 0)
		return refuse(reason, SHOWN " must not use port 0", text);
	*(struct endpoint *)field = endpoint;
	return ERR_OK;
}

static bool
is_seed(const char *text)
{
	struct address address;
	struct host_port host_port;

	if (address_parse(text, PORT_DEFAULT, &address) == ERR_OK)
		return address.port != 0;
	return host_port_parse(text, PORT_DEFAULT, &host_port) == ERR_OK;
}

/* Removes the spaces around an item. */
static char *
trim(char *item)
{
	size_t len;

	item += strspn(item, " ");
	for (len = strlen(item); len > 0 && item[len - 1] == ' '; len--)
		item[len - 1] = '\0';
	return item;
}

/* Adds each item of a list, which is a part of `text`. */
static enum err
add_items(void *list, char *text,
	enum err (*add)(void *list, const char *item, char *reason), char *reason)
{
	char *rest = text[strspn(text, " ")] != '\0' ? text : NULL;
	enum err err = ERR_OK;

	while (err == ERR_OK && rest != NULL)
		err = add(list, trim(strsep(&rest, ",")), reason);
	return err;
}

static enum err
add_seed(void *list, const char *item, char *reason)
{
	struct conf_seeds *seeds = list;

	if (!is_seed(item))
		return refuse(reason,
			SHOWN " is not an address or a host name, such as 192.0.2.1, "
			      "[2001:db8::1]:7117, node1 or node1:7117",
			item);
	if (seeds->count == CONF_SEED_COUNT_MAX)
		return refuse(reason, "more than %d items", CONF_SEED_COUNT_MAX);
	seeds->items[seeds->count++] = item;
	return ERR_OK;
}

static enum err
parse_seeds(const struct conf_key *key, const char *text, void *field, char *reason)
{
	struct conf_seeds *old = field;
	struct conf_seeds seeds = {.text = mem_copy_string(text)};

	(void)key;
	if (add_items(&seeds, seeds.text, add_seed, reason) != ERR_OK) {
		free(seeds.text);
		return ERR_INVALID;
	}
	free(old->text);
	*old = seeds;
	return ERR_OK;
}

static enum err
add_rule(void *list, const char *item, char *reason)
{
	struct control_rules *rules = list;

	if (rules->count == CONF_RULE_COUNT_MAX)
		return refuse(reason, "more than %d items", CONF_RULE_COUNT_MAX);
	rules->items =
		mem_resize(rules->items, rules->count + 1, sizeof(rules->items[0]));
	return rule_parse(item, &rules->items[rules->count++], reason);
}

static enum err
parse_rules(const struct conf_key *key, const char *text, void *field, char *reason)
{
	struct control_rules *old = field;
	struct control_rules rules = {.text = mem_copy_string(text)};

	(void)key;
	if (add_items(&rules, rules.text, add_rule, reason) != ERR_OK) {
		rules_fini(&rules);
		return ERR_INVALID;
	}
	rules_fini(old);
	*old = rules;
	return ERR_OK;
}

static enum err
add_prefix(void *list, const char *item, char *reason)
{
	struct conf_prefixes *prefixes = list;

	if (item[0] == '\0')
		return refuse(reason, "an empty prefix would match every key");
	if (strlen(item) > KEY_LEN_MAX || bytes_has_control(bytes_of_string(item)) ||
		!bytes_is_utf8(bytes_of_string(item)))
		return refuse(reason, SHOWN " is a prefix that no key can match", item);
	if (item[strlen(item) - 1] == '*')
		return refuse(reason,
			SHOWN " must be a prefix, not a pattern; omit the `*`", item);
	if (strchr(";]", item[strlen(item) - 1]) != nullptr ||
		strstr(item, "/ ") != nullptr)
		return refuse(reason,
			SHOWN " is not one prefix; write a list as { \"a/\", \"b/\" }",
			item);
	if (prefixes->count == CONF_PREFIX_COUNT_MAX)
		return refuse(reason, "more than %d items", CONF_PREFIX_COUNT_MAX);
	prefixes->items[prefixes->count++] = item;
	return ERR_OK;
}

static enum err
parse_prefixes(const struct conf_key *key, const char *text, void *field, char *reason)
{
	struct conf_prefixes *old = field;
	struct conf_prefixes prefixes = {.text = mem_copy_string(text)};

	(void)key;
	if (add_items(&prefixes, prefixes.text, add_prefix, reason) != ERR_OK) {
		free(prefixes.text);
		return ERR_INVALID;
	}
	free(old->text);
	*old = prefixes;
	return ERR_OK;
}

static enum err
parse_number(const struct conf_key *key, const char *text, void *field, char *reason)
{
	static const enum units units[] = {
		[CONF_COUNT] = UNITS_COUNT,
		[CONF_SIZE] = UNITS_SIZE,
		[CONF_LARGE_SIZE] = UNITS_SIZE,
		[CONF_DURATION_US] = UNITS_DURATION,
		[CONF_DURATION_MS] = UNITS_DURATION,
	};
	struct units_range range = {units[key->type], key->min, key->max};
	uint64_t number;

	if (units_parse(&range, text, &number, reason) != ERR_OK)
		return ERR_INVALID;
	if (key->type == CONF_LARGE_SIZE || key->type == CONF_DURATION_US)
		*(uint64_t *)field = number;
	else if (key->type == CONF_DURATION_MS)
		*(uint64_t *)field = number / 1000;
	else
		*(size_t *)field = size_clamp(number);
	return ERR_OK;
}

enum err
value_parse(const struct conf_key *key, const char *text, void *conf,
	char reason[CONF_REASON_SIZE])
{
	static enum err (*const parsers[])(
		const struct conf_key *, const char *, void *, char *) = {
		[CONF_TEXT] = parse_text,
		[CONF_NAME] = parse_text,
		[CONF_WORD] = parse_word,
		[CONF_ADDRESS] = parse_address,
		[CONF_ENDPOINT] = parse_endpoint,
		[CONF_SEEDS] = parse_seeds,
		[CONF_RULES] = parse_rules,
		[CONF_PREFIXES] = parse_prefixes,
		[CONF_COUNT] = parse_number,
		[CONF_SIZE] = parse_number,
		[CONF_LARGE_SIZE] = parse_number,
		[CONF_DURATION_US] = parse_number,
		[CONF_DURATION_MS] = parse_number,
	};

	return parsers[key->type](key, text, (char *)conf + key->offset, reason);
}
