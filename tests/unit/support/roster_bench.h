/* SPDX-License-Identifier: MIT */
#pragma once

#include "gossip/membership/roster.h"
#include "bench.h"
#include "run.h"

/*
 * One node that knows members 2 to 6 and probes nobody by itself: what it hears said of
 * members, and what it makes of that.
 */
#define OTHER_COUNT 5

extern struct bench bench;
extern struct sent *sent;
extern struct roster *roster;

void set_up(void);
void tear_down(void);

/* Sets up with other settings than those of sample.h. */
void set_up_with(const struct settings *settings);

enum member_state state_of(unsigned number);

/* What is said of a member. */
struct word {
	unsigned about;
	enum member_claim claim;
	uint64_t start;   /* 0 for that of sample.h */
	uint64_t stamp;   /* 0 for one above that of the word that the node holds */
	bool is_read;     /* in the state of member 6, rather than told as news */
	const char *zone; /* NULL for that of sample.h */
	uint8_t level;    /* feature level; 0 for that of sample.h */
	uint64_t age_ms;  /* of a death or a leave */
};

/* A member record comes from member 6. */
void hear(struct word word);

/* Likewise, with the address of member `at`. */
void hear_at(struct word word, unsigned at);

/* The member says that it is alive. */
void hear_alive(unsigned about);

/* It says so after it was started anew. */
void hear_restart(unsigned about);

/* Somebody has declared it dead just now. */
void hear_death(unsigned about);

/* The state of member 6 says that it is dead. */
void read_death(unsigned about);

size_t notices(enum notice_kind kind, const char *member);

/* The record about that member that the node holds, and what it says. */
const struct record *held_record(unsigned number);
struct member_info held(unsigned number);

/* What the record says that was sent to that member. */
struct member_info told(unsigned to);
