/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>

#include "base/bytes.h"

/*
 * The keys of a release; rumor-release(1) describes their values.
 *
 *   release/NAME/SHA256            a bundle
 *   release/NAME/control           the control value
 *   release/NAME/pusher/ID         exists while a pusher runs a rollout; ephemeral
 *   release/NAME/withdrawn/SHA256  who withdrew that release, when and why
 *   @NODE/release/NAME/ID          the report of a follower
 *   following/NAME/NODE/ID         exists while that follower runs; ephemeral
 *   following/NAME/NODE            names a host with followers after it is forgotten
 */
#define RELEASE_ROOT "release/"
#define RELEASE_CONTROL "control"
#define RELEASE_PUSHER "pusher/"
#define RELEASE_WITHDRAWN "withdrawn/"
#define FOLLOWING_ROOT "following/"

/* The `format` of control values and bundles, and that of a bundle with links. */
#define RELEASE_FORMAT 1
#define RELEASE_FORMAT_LINKS 2

#define RELEASE_NAME_LEN_MAX 64
#define RELEASE_NODE_LEN_MAX 255

enum release_key_kind {
	RELEASE_KEY_OTHER,
	RELEASE_KEY_CONTROL,
	RELEASE_KEY_BUNDLE, /* its `id` is the hash */
	RELEASE_KEY_PUSHER,
	RELEASE_KEY_REPORT,
	RELEASE_KEY_PRESENCE,
	RELEASE_KEY_HOST,
};

/* The parts that a key of its kind lacks are empty. */
struct release_key {
	enum release_key_kind kind;
	char name[RELEASE_NAME_LEN_MAX + 1];
	char node[RELEASE_NODE_LEN_MAX + 1];
	const char *id; /* points into the text of the key */
};

struct release_key layout_parse_key(const char *text);

bool layout_name_is_valid(const char *name);

/* Returns "release/NAME/LEAF"; free() it. */
char *layout_key(const char *name, const char *leaf);

/* Parses a JSON object without duplicate fields or NULs. Returns NULL otherwise. */
json_t *layout_parse(struct bytes text);

/* Checks the fields `format` and `name`. Returns NULL, or what is wrong. */
const char *layout_check(const json_t *document, const char *name, int format_max);
