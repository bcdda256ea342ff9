/* SPDX-License-Identifier: MIT */
#pragma once

struct call;

/* Gives the host one line in JSON about a request that changes something, with its
 * result, if control.audit is set. The line has the key, but never a value. To be
 * called when the answer is complete, or the client has gone. */
void audit_call(const struct call *call);
