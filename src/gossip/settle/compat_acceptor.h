/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "gossip/settle/inquiry.h"
#include "gossip/settle/promises.h"
#include "wire/message.h"

struct member;

/*
 * The acceptor of release 0.2. A SETTLE has no ballot and no voter list. It needs
 * exactly the named version, and a write is confirmed only if its reservation has never
 * lapsed.
 */

/* As acceptor_answer(), for a SETTLE and its PROMISE. */
bool compat_acceptor_answer(struct promises *promises,
	const struct settle_request *request, struct member *asker,
	struct response *ret_response);
