/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

struct conf;
struct keyring;
struct sealer;

/*
 * What a daemon that starts again in place hands to the program that it becomes, in the
 * environment and in open files.
 *
 * For other nodes both are the same start. So its ephemeral keys and locks stay. If the
 * new program cannot start, for example because a port is taken, it gives way to the
 * one before, which goes on with the configuration and the keys that it had.
 */
struct handover {
	uint64_t start;         /* 0 if nothing was handed over */
	uint64_t packet_number; /* of the last packet that was sent */
	int program;            /* the program before; -1 if there is no way back */
	int conf; /* its configuration, an empty line, its keys, NUL, its sessions */
	int listening[2];    /* for local programs; -1 for none */
	bool is_return;      /* the new program could not start */
	bool is_rolled_back; /* the program before ran from a VM snapshot */
	bool is_unsynced;    /* its requests still waited for the first sync */
};

/* To be called before the program is started again. Adds the program that runs now and
 * its configuration, keys and sessions, unless `conf` is NULL because there is no way
 * back. The last two are NULL without encryption. */
void handover_give(struct handover *handover, const struct conf *conf,
	const struct keyring *keyring, const struct sealer *sealer);

/* Instead of that: hands over nothing but `is_rolled_back`. */
void handover_give_rolled_back(void);

/* To be called by the program that was started. */
struct handover handover_take(void);

/* Reads the configuration that was handed over, after a return. */
void handover_read(const struct handover *handover, struct conf *conf);

/* Returns the keys that were handed over, as the text of a key file for sodium_free();
 * or NULL unless this is a return. */
char *handover_keys(const struct handover *handover);

/* Gives a new sealer the sessions that were handed over, if any. */
void handover_sessions(const struct handover *handover, struct sealer *sealer);

/* The new program runs: there is no way back any more. */
void handover_end(struct handover *handover);

/* Starts the program before again. Returns only if that fails. */
void handover_return(const struct handover *handover, char *argv[]);
