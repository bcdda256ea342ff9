/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>

#include "base/address.h"

/*
 * The instances of services; see rumor-service(1), and registry.h for their keys. Any
 * member can write these, so decoding admits only text that needs no quoting in a hosts
 * file or a configuration file.
 *
 * An instance is a JSON object: {"name", "node", "address", "port", "tags"}, and
 * "labels" if it has any. Labels are arbitrary text, only for JSON and Consul.
 */
#define INSTANCE_TAG_COUNT_MAX 32
#define INSTANCE_VALUE_LEN_MAX 4096

#define INSTANCE_LABEL_RULE "1 to 63 lowercase letters, digits, - and _"
#define INSTANCE_TAG_RULE "1 to 63 letters, digits and the characters -_.:="

/* Whether this can be a service name, or another label of a DNS name. */
bool instance_is_label(const char *text);

bool instance_is_tag(const char *text);
bool instance_is_node(const char *text);

/* Converts an IP address without a port to its canonical form. Rejects the wildcard. */
[[nodiscard]] bool instance_parse_address(
	const char *text, char ret_address[ADDRESS_TEXT_SIZE]);

/* Returns a new instance, or NULL. `*ret_problem` is then a static text that says what
 * is wrong. `value` may be NULL. */
json_t *instance_from_value(const char *name, const char *node, const json_t *value,
	const char **ret_problem);

/* Writes "192.0.2.1:80" or "[2001:db8::1]:80", and returns `text`. */
const char *instance_format_target(
	const json_t *instance, char text[ADDRESS_TEXT_SIZE]);

bool instance_has_tag(const json_t *instance, const json_t *tag);

/* Takes an object that maps keys to instances, and returns a new array sorted by name,
 * node, address and port. Entries that agree in these are one instance, with the tags
 * and labels of all of them. An item with a "reason" adds nothing to one with an
 * earlier key. The array shares its elements with the object. */
json_t *instances_sort(json_t *entries);
