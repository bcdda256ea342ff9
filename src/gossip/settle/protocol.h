/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "gossip/types.h"
#include "wire/message.h"

struct member;
struct promises;
struct response;
struct settling;
struct voters;

/*
 * What differs between CASPaxos (proposer.c, acceptor.c) and the protocol of release
 * 0.2 (compat_proposer.c, compat_acceptor.c). A node answers requests of both. It
 * chooses the protocol for each round of its own, so an operation may see both.
 */
struct protocol {
	enum message_type request_type;
	enum message_type response_type;
	bool counts_members;  /* a majority of them is needed beside that of the voters
			       */
	bool reads_conflicts; /* a condition fails only after a quorum read */
	/* Holders of a lock exchange their state with the voters, and a release gets a
	 * response. Otherwise the delete of the key ends the lease. */
	bool hands_over;

	bool (*answer)(struct promises *promises, const struct settle_request *request,
		struct member *asker, struct response *ret_response);

	/* For poll.c. The first two may be NULL. They translate a request and its
	 * response, if the messages lack something that PROPOSE and VOTE have. */
	void (*translate_request)(struct settle_request *request);
	void (*translate_response)(enum settle_step step, struct message *response);
	bool (*has_version)(struct version here, struct version reported);

	/* For settling.c, in the order of an attempt. */
	void (*prepare)(struct settling *settling);           /* asks for promises */
	bool (*has_changed)(const struct settling *settling); /* the key, since then */
	bool (*is_too_late)(const struct settling *settling); /* to use the promises */
	uint64_t (*issue_stamp)(struct settling *settling);   /* of the write */
	void (*confirm)(struct settling *settling);
	void (*on_confirmed)(struct settling *settling, bool is_timer);
	void (*withdraw)(struct settling *settling); /* after a failure */
};

extern const struct protocol protocol_caspaxos;
extern const struct protocol protocol_compat;

/* Returns the protocol for a round that begins now. */
const struct protocol *protocol_choose(struct voters *voters);

/* Returns the protocol of a PROPOSE or a SETTLE. */
const struct protocol *protocol_of(const struct message *request);
