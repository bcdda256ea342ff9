/* SPDX-License-Identifier: MIT */
#include "release/format/control_value.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "format/field.h"
#include "release/format/layout.h"

#define YEAR_MS (UINT64_C(365) * 24 * 3600 * 1000)
#define PREFIX_LEN_MIN 4

void
control_value_fini(struct control_value *value)
{
	json_decref(value->admitted);
	json_decref(value->skipped);
	json_decref(value->document);
	*value = (struct control_value){0};
}

/* Returns `previous_count` if the release is not a previous one. */
static size_t
find_previous(const struct control_value *value, const struct sha256 *digest)
{
	size_t i = 0;

	while (i < value->previous_count &&
		!sha256_equal(&value->previous[i].digest, digest))
		i++;
	return i;
}

/* --- the document --- */

/* A missing field is 0. */
static bool
read_number(const json_t *document, const char *name, uint64_t *ret_number)
{
	const json_t *field = json_object_get(document, name);
	json_int_t number = json_integer_value(field);

	if ((field != NULL && !json_is_integer(field)) || number < 0 ||
		(uint64_t)number > SERIAL_MAX)
		return false;
	*ret_number = (uint64_t)number;
	return true;
}

static bool
read_previous(struct control_value *value, const json_t *document)
{
	const json_t *previous = json_object_get(document, "previous");
	const json_t *rolled_back = json_object_get(document, "rolled_back");
	struct sha256 digest;

	if (!json_is_array(previous) || json_array_size(previous) > PREVIOUS_COUNT_MAX)
		return false;
	for (size_t i = 0; i < json_array_size(previous); i++) {
		if (!sha256_parse(
			    json_string_value(json_array_get(previous, i)), &digest) ||
			sha256_equal(&digest, &value->stable) ||
			find_previous(value, &digest) < i)
			return false;
		value->previous[value->previous_count++].digest = digest;
	}
	for (size_t i = 0; i < json_array_size(rolled_back); i++) {
		if (!sha256_parse(
			    json_string_value(json_array_get(rolled_back, i)), &digest))
			return false;

		size_t index = find_previous(value, &digest);

		if (index < value->previous_count)
			value->previous[index].is_rolled_back = true;
	}
	return true;
}

static void
add_host(json_t **hosts, const char *node)
{
	if (*hosts == NULL)
		*hosts = json_object();
	json_object_set_new(*hosts, node, json_true());
}

static bool
read_hosts(json_t **hosts, const json_t *names)
{
	for (size_t i = 0; i < json_array_size(names); i++) {
		const char *node = json_string_value(json_array_get(names, i));

		if (node == NULL)
			return false;
		add_host(hosts, node);
	}
	return json_is_array(names);
}

static json_t *
names_of(json_t *hosts)
{
	json_t *names = json_array();
	const char *node;
	json_t *unused;

	json_object_foreach(hosts, node, unused)
		json_array_append_new(names, json_string(node));
	return names;
}

static const char *
read_fields(struct control_value *value, const json_t *document)
{
	const json_t *signature = json_object_get(document, "signature");
	const json_t *skipped = json_object_get(document, "skipped");

	value->has_pusher_key = field_is_true(document, "pusher_key");
	if (!read_number(document, "serial", &value->serial) || value->serial == 0)
		return "its serial is not an integer from 1 to 2^53 - 1";
	if (!sha256_from_json(json_object_get(document, "stable"), &value->stable) ||
		!sha256_from_json(
			json_object_get(document, "candidate"), &value->candidate))
		return "its stable or candidate release is neither a hash nor null";
	if (!read_hosts(&value->admitted, json_object_get(document, "admitted")))
		return "its list of admitted hosts is malformed";
	if (skipped != NULL && !read_hosts(&value->skipped, skipped))
		return "its list of skipped hosts is malformed";
	if (!read_previous(value, document))
		return "its list of previous releases is malformed";
	if (!read_number(document, "batch", &value->batch) ||
		!read_number(document, "pause_ms", &value->pause_ms))
		return "its batch or pause is malformed";
	if (signature != NULL && !json_is_string(signature))
		return "its signature is not a string";
	return NULL;
}

const char *
control_value_parse(json_t *document, const char *name, struct control_value *ret_value)
{
	struct control_value value = {.document = json_incref(document)};
	const char *error = layout_check(document, name, RELEASE_FORMAT);

	if (error == NULL)
		error = read_fields(&value, document);
	if (error == NULL)
		*ret_value = value;
	else
		control_value_fini(&value);
	return error;
}

void
control_value_encode(struct control_value *value, const char *name)
{
	json_t *previous = json_array();
	json_t *rolled_back = json_array();

	for (size_t i = 0; i < value->previous_count; i++) {
		const struct sha256 *digest = &value->previous[i].digest;

		json_array_append_new(previous, sha256_to_json(digest));
		if (value->previous[i].is_rolled_back)
			json_array_append_new(rolled_back, sha256_to_json(digest));
	}
	json_decref(value->document);
	value->document = json_pack("{si ss sI so so so so so sI sI}", "format",
		RELEASE_FORMAT, "name", name, "serial", (json_int_t)value->serial,
		"stable", sha256_to_json(&value->stable), "candidate",
		sha256_to_json(&value->candidate), "admitted",
		names_of(value->admitted), "previous", previous, "rolled_back",
		rolled_back, "batch", (json_int_t)value->batch, "pause_ms",
		(json_int_t)value->pause_ms);
	if (json_object_size(value->skipped) > 0)
		json_object_set_new(
			value->document, "skipped", names_of(value->skipped));
	if (value->has_pusher_key)
		json_object_set_new(value->document, "pusher_key", json_true());
}

char *
control_value_signed_text(const struct control_value *value)
{
	json_auto_t *copy = json_copy(value->document);

	json_object_del(copy, "signature");

	char *text = json_dumps(copy, JSON_COMPACT | JSON_SORT_KEYS);

	assert(text != NULL);
	return text;
}

const char *
control_value_signature(const struct control_value *value)
{
	return json_string_value(json_object_get(value->document, "signature"));
}

bool
control_value_equal(const struct control_value *a, const struct control_value *b)
{
	char *a_text = control_value_signed_text(a);
	char *b_text = control_value_signed_text(b);
	bool is_equal = strcmp(a_text, b_text) == 0;

	free(a_text);
	free(b_text);
	return is_equal;
}

/* --- queries --- */

bool
control_value_admits(const struct control_value *value, const char *node)
{
	return sha256_is_set(&value->candidate) &&
	       json_object_get(value->admitted, node) != NULL;
}

const struct sha256 *
control_value_target(const struct control_value *value, const char *node)
{
	return control_value_admits(value, node) ? &value->candidate : &value->stable;
}

bool
control_value_has_promoted(
	const struct control_value *value, const struct sha256 *digest)
{
	return sha256_equal(&value->stable, digest) ||
	       find_previous(value, digest) < value->previous_count;
}

bool
control_value_refers_to(const struct control_value *value, const struct sha256 *digest)
{
	return sha256_equal(&value->candidate, digest) ||
	       control_value_has_promoted(value, digest);
}

bool
control_value_is_rolled_back(
	const struct control_value *value, const struct sha256 *digest)
{
	size_t index = find_previous(value, digest);

	return index < value->previous_count && value->previous[index].is_rolled_back;
}

bool
control_value_precedes(const struct control_value *value, const struct sha256 *older,
	const struct sha256 *newer)
{
	const struct sha256 *predecessor = control_value_predecessor(value);

	if (sha256_equal(older, newer) || !control_value_has_promoted(value, older))
		return false;
	if (!control_value_has_promoted(value, newer))
		return true;
	if (sha256_equal(older, &value->stable))
		return control_value_is_rolled_back(value, newer);
	/* The releases above the predecessor were rolled back to the stable one. */
	if (sha256_equal(newer, &value->stable))
		return predecessor != NULL &&
		       find_previous(value, older) >= find_previous(value, predecessor);
	return find_previous(value, older) > find_previous(value, newer);
}

const struct sha256 *
control_value_predecessor(const struct control_value *value)
{
	for (size_t i = 0; i < value->previous_count; i++)
		if (!value->previous[i].is_rolled_back)
			return &value->previous[i].digest;
	return NULL;
}

static bool
selects(const char *text, const struct sha256 *digest, const char *role)
{
	size_t len = strlen(text);

	return sha256_is_set(digest) &&
	       ((role != NULL && strcmp(text, role) == 0) ||
		       (len >= PREFIX_LEN_MIN && strncmp(digest->hex, text, len) == 0));
}

size_t
control_value_select(
	const struct control_value *value, const char *text, struct sha256 *ret_digest)
{
	const struct sha256 *all[PREVIOUS_COUNT_MAX + 2] = {
		&value->stable, &value->candidate};
	const char *roles[PREVIOUS_COUNT_MAX + 2] = {"stable", "candidate"};
	const struct sha256 *found = NULL;
	size_t count = 0;

	for (size_t i = 0; i < value->previous_count; i++)
		all[i + 2] = &value->previous[i].digest;
	for (size_t i = 0; i < value->previous_count + 2; i++) {
		/* The candidate of a staged rollback is a previous release too. */
		if (selects(text, all[i], roles[i]) &&
			(found == NULL || !sha256_equal(found, all[i]))) {
			found = all[i];
			count++;
		}
	}
	if (count == 1)
		*ret_digest = *found;
	return count;
}

/* --- steps --- */

void
control_value_admit(struct control_value *value, const char *node)
{
	add_host(&value->admitted, node);
}

void
control_value_drop_candidate(struct control_value *value)
{
	value->candidate = (struct sha256){0};
	json_object_clear(value->admitted);
	json_object_clear(value->skipped);
	value->batch = value->pause_ms = 0;
	value->has_pusher_key = false;
}

/* A full history forgets its oldest release. */
static void
add_previous(struct control_value *value, struct sha256 digest, bool is_rolled_back)
{
	if (value->previous_count < PREVIOUS_COUNT_MAX)
		value->previous_count++;
	memmove(&value->previous[1], &value->previous[0],
		(value->previous_count - 1) * sizeof(value->previous[0]));
	value->previous[0].digest = digest;
	value->previous[0].is_rolled_back = is_rolled_back;
}

void
control_value_roll_back_candidate(
	struct control_value *value, const struct sha256 *target)
{
	const size_t last = PREVIOUS_COUNT_MAX - 1;

	if (!sha256_is_set(&value->stable) || !sha256_is_set(&value->candidate) ||
		sha256_equal(&value->candidate, target) ||
		control_value_has_promoted(value, &value->candidate))
		return;
	/* The history must not forget the target. */
	if (find_previous(value, target) == last && last < value->previous_count)
		value->previous[last - 1] = value->previous[last];
	add_previous(value, value->candidate, true);
}

void
control_value_promote(struct control_value *value, struct sha256 digest)
{
	size_t index = find_previous(value, &digest);
	bool is_previous = index < value->previous_count;
	/* Restoring a release that was rolled back is a step forward. */
	bool is_rollback = is_previous && !value->previous[index].is_rolled_back;

	control_value_drop_candidate(value);
	if (sha256_equal(&value->stable, &digest))
		return;
	for (size_t i = 0; is_rollback && i < index; i++)
		value->previous[i].is_rolled_back = true;
	if (is_previous) {
		memmove(&value->previous[index], &value->previous[index + 1],
			(--value->previous_count - index) * sizeof(value->previous[0]));
	}
	if (sha256_is_set(&value->stable))
		add_previous(value, value->stable, is_rollback);
	value->stable = digest;
}

struct control_value
control_value_history(const struct control_value *value)
{
	struct control_value history = {
		.stable = value->stable, .previous_count = value->previous_count};

	memcpy(history.previous, value->previous, sizeof(history.previous));
	if (find_previous(value, &value->candidate) < value->previous_count)
		control_value_promote(&history, value->candidate);
	return history;
}

bool
serial_is_plausible(uint64_t serial, uint64_t now_ms)
{
	return serial < now_ms + YEAR_MS;
}
