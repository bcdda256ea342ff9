/* SPDX-License-Identifier: MIT */
#include "gossip/settle/protocol.h"

#include "gossip/settle/voters.h"

const struct protocol *
protocol_choose(struct voters *voters)
{
	return voters_are_mixed(voters) ? &protocol_compat : &protocol_caspaxos;
}

const struct protocol *
protocol_of(const struct message *request)
{
	return request->type == protocol_compat.request_type ? &protocol_compat
							     : &protocol_caspaxos;
}
