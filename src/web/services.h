/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>

struct channel;
struct event_base;
struct pages;

/* Sends the `services` event to the pages whenever its data changes. */
struct services;

/* The pages must outlive it. */
struct services *services_new(struct event_base *base, struct pages *pages);
void services_free(struct services *services);

/* Starts watching. Call services_stop() when the channel is closed. */
void services_start(struct services *services, struct channel *channel);

/* Takes the items of member.list, on which the states of instances depend. */
void services_set_members(struct services *services, const json_t *members);

/* Forgets all instances. Does nothing if it is not started. */
void services_stop(struct services *services);
