/* SPDX-License-Identifier: MIT */
#pragma once

struct channel;
struct event;
struct event_base;
struct pages;

/*
 * How long writes take to reach all members. The daemon has to ask the others for it,
 * so this is found out for the latest write only, and for one a second.
 */
struct reach {
	struct pages *pages;
	char *key; /* that was written last, or NULL once it was asked for */
	struct channel *channel; /* open during a request */
	struct event *pause;     /* pending after each ask */
};

/* The path and the pages have to outlive it. */
void reach_init(struct reach *reach, struct event_base *base, const char *socket_path,
	struct pages *pages);
void reach_fini(struct reach *reach);

/* A key was written. The pages are told later, if at all. */
void reach_note(struct reach *reach, const char *key);
