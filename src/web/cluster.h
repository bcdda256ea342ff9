/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

struct event_base;
struct evhttp_request;

/*
 * What the open pages are told of the cluster: its state every two seconds, and each
 * change at once. All pages share one connection to the daemon, which exists only while
 * there is a page.
 */
struct cluster;

struct cluster *cluster_new(
	struct event_base *base, const char *socket_path, bool has_values);
void cluster_free(struct cluster *cluster);

/* Whether too many pages are open to show another. */
bool cluster_is_full(const struct cluster *cluster);

/* Answers with events until the browser goes: first the state of all of them. */
void cluster_show(struct cluster *cluster, struct evhttp_request *request);
