/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "cli/exec/layers.h"
#include "cli/exec/services.h"
#include "client/rumor.h"

/* Builds the JSON that `render` passes to its command, as --strings, --require and
 * --allow-empty ask. The functions take the result of layers_list(), and report their
 * failures. */
struct template_input {
	const struct layers *layers;
	struct services *services; /* or NULL */
	const char *effect;        /* ends the message for a failure */
};

/* Returns RUMOR_NEGATIVE if a required name is missing. */
enum rumor_result template_input_check_required(
	const struct template_input *input, const struct layer_key *keys);

/* Returns RUMOR_NEGATIVE if there are neither keys nor services, and RUMOR_REFUSED if
 * the keys cannot be JSON. Otherwise free() the text. Reorders the keys. */
enum rumor_result template_input_build(
	const struct template_input *input, struct layer_key *keys, char **ret_text);
