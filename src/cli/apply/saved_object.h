/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>

#include "cli/io/state_file.h"

/*
 * A JSON object that describes a rendered file, on one line of a file in the applier's
 * state directory. The functions that return bool set errno when they fail.
 */
struct saved_object {
	json_t *stored; /* NULL if the file is missing or damaged */
	json_t *noted;  /* for the file that is being rendered */
	struct state_file file;
};

/* `name` must outlive the object. Call saved_object_fini() in any case. */
bool saved_object_load(struct saved_object *saved, int directory, const char *name);
void saved_object_fini(struct saved_object *saved);

/* Takes over the object, which is stored once its file is in place. */
void saved_object_note(struct saved_object *saved, json_t *object);

/* Replaces the stored object by the noted one, durably. */
bool saved_object_store(struct saved_object *saved, int directory);
