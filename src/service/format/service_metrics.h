/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdio.h>

#include <jansson.h>

/*
 * Counts the instances of each service by state, in the Prometheus text format. The
 * daemon knows no services, so rumor and rumor-web append this to its metrics. Holds
 * the keys of one service at a time.
 */
struct service_metrics {
	json_t *member_states; /* the caller fills it before the first key */
	json_t *nodes;         /* the items of disabled nodes, by key */
	json_t *items;         /* those of the current service */
	FILE *stream;
	char *text;
	size_t len;
};

/* The struct must stay in its place until service_metrics_finish(). */
void service_metrics_init(struct service_metrics *metrics);

/* Takes the next item of kv.list for SERVICE_ROOT. */
void service_metrics_add(struct service_metrics *metrics, const json_t *listed);

/* Releases the rest, and returns the text, which is empty without services; free() it.
 */
char *service_metrics_finish(struct service_metrics *metrics);
