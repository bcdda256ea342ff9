/* SPDX-License-Identifier: MIT */
/*
 * Leases on one key in discrete time, beside a voter change.
 *
 * Client c (0 to CLIENTS - 1) tries once to get the lock, at any time, with ballot
 * 2c + 2; with TIE all have ballot 2. The first RENEWERS clients renew any number of
 * times, and with RESUME client 0 may resume once. A lease lasts TICKS ticks, and timers
 * count down. With RELEASES, clients give up and release. With PLAIN, someone writes or
 * deletes the key with timestamp 3, which evicts client 0. With STALE, requests still
 * arrive after their round has ended. With SLOW, a client learns of its majority at any
 * later time; otherwise at once, which lets it hold the longest.
 *
 * The clients in the set SHORT have a lease of one tick, which the voters in the set
 * UNAWARE ignore. A voter's restart gives it its own length again.
 */
#define OPTIONS(X) \
	CHANGE_OPTIONS(X) X(CLIENTS) X(RENEWERS) X(TICKS) X(TIE) X(RESUME) X(RELEASES) \
	X(RESTARTS) X(STALE) X(SLOW) X(SHORT) X(UNAWARE) X(WITHOUT_FIXED_LENGTH) \
	X(WITHOUT_LONGEST_WAIT) X(PLAIN) X(WITHOUT_LASTING_LEASE) \
	X(WITHOUT_LEASE_CHECK) X(WITHOUT_BALLOT_CHECK) X(WITHOUT_CEILING) X(WITHOUT_OWNER) \
	X(WITHOUT_SEND_TIME) X(WITHOUT_STORED_LEASE) X(WITHOUT_STORED_RENEWAL) X(WITHOUT_REARM) \
	X(WITHOUT_CONTINUITY) X(WITHOUT_RESUME_CONTINUITY) X(WITHOUT_RAISED_TIMESTAMP) \
	X(WITHOUT_KEPT_LEASE) X(WITHOUT_GRANT_PROOF) X(WITHOUT_SOLE_LEASE) \
	X(WITHOUT_COPIED_LEASES) X(WITHOUT_ALL_LEASES) X(WITHOUT_COPIED_PROMISE) \
	X(WITHOUT_FROZEN_RENEWALS) X(WITHOUT_WAIT) X(WITHOUT_TIMELY_RECORD)
#define PROPERTIES(X) X(one_holder) X(tokens_increase)
#include "common.pml"

#define TOKEN(c) (TIE -> 2 : 2 * (c) + 2)

/* Voters. A lease is a timer; only the lease of client 0 can change its timestamp. */
#define AT(v, c) (3 * (v) + (c))
#define LEASE(v, c) lease[AT(v, (WITHOUT_OWNER -> 0 : c))]
#define TIMESTAMP(v, c) ((c) == 0 && raised[v] -> raised[v] : TOKEN(c))
#define HAS_OTHER(v, c) (lease[AT(v, 0)] + lease[AT(v, 1)] + lease[AT(v, 2)] > LEASE(v, c))
byte lease[21], raised[7], promise[7];
byte on_disk[21]; /* what a restart leaves of a lease; used only by the switches */
#define COPY 6    /* the copy is kept like a seventh voter, whose timers stand still */
byte wait;        /* after a forced change */

/* Clients. */
#define IDLE 0
#define LOCKING 1
#define HOLDING 2
#define RENEWING 3
#define RESUMING 4
#define ORPHANED 5 /* it asks no more, but holds until its deadline */
#define RELEASED 6
byte state[3], list[3], votes[3];
byte valid[3];   /* how long it may still act as the holder */
byte pending[3]; /* what the request in flight would make of that */
byte resumed;    /* the ballot of the resume */
#define BALLOT(c) ((c) == 0 && resumed -> resumed : TOKEN(c))

#define IS_SHORT(c) (HAS(SHORT, c) || (WITHOUT_FIXED_LENGTH && (c) == 0 && resumed))
#define LENGTH(c) (IS_SHORT(c) -> 1 : TICKS)
#define GRANTED(v, c) (HAS(UNAWARE, v) -> TICKS : LENGTH(c))

byte granted; /* the highest ballot of a lock with a record; its requests prove the grant */
byte plain;   /* the timestamp of the plain write */
byte last_token;

inline drop(v, c)
{
	LEASE(v, c) = 0;
	on_disk[AT(v, c)] = 0;
	when(c == 0, raised[v] = 0)
}

#define drop_all(v) drop(v, 0); drop(v, 1); drop(v, 2)

inline merge(to, from)
{
	for (j : 0 .. 2) { lease[AT(to, j)] = MAX(lease[AT(to, j)], lease[AT(from, j)]) }
	raised[to] = MAX(raised[to], raised[from]);
	promise[to] = MAX(promise[to], promise[from])
}

inline read_source(v)
{
	merge(COPY, v);
	when(WITHOUT_COPIED_PROMISE, promise[COPY] = 0);
	when(WITHOUT_COPIED_LEASES, drop_all(COPY));
	when(WITHOUT_ALL_LEASES && LEASE(COPY, 1), drop(COPY, 0))
}

#define store_copy(v) merge(v, COPY)
#define forget_copy() drop_all(COPY); promise[COPY] = 0
#define on_decision() when(FORCED && !WITHOUT_WAIT, wait = (WITHOUT_LONGEST_WAIT -> 1 : TICKS))
#include "change.pml"

inline send(c, request)
{
	state[c] = request;
	pending[c] = LENGTH(c);
	votes[c] = 0
}

inline end_round(c, next)
{
	state[c] = next;
	pending[c] = 0;
	votes[c] = 0
}

inline write_record(c)
{
	granted = MAX(granted, BALLOT(c))
}

#define IS_CONTINUOUS(c) \
	(state[c] == LOCKING || valid[c] || \
	(state[c] == RENEWING -> WITHOUT_CONTINUITY : WITHOUT_RESUME_CONTINUITY))
#define HAS_MAJORITY(c) (votes[c] && MAJORITY(votes[c], VOTERS(list[c])))
#define CAN_HOLD(c) \
	(HAS_MAJORITY(c) && IS_CONTINUOUS(c) && (pending[c] || WITHOUT_SEND_TIME))

inline hold(c)
{
	valid[c] = (WITHOUT_SEND_TIME -> TICKS : pending[c]);
	require(one_holder, valid[0] + valid[1] + valid[2] == valid[c]);
	/* A forced change may lose the promises. */
	require(tokens_increase, FORCED || TOKEN(c) >= last_token + (state[c] == LOCKING));
	reached_if(state[c] == LOCKING && last_token, second_holder);
	reached_if(state[c] == LOCKING && last_token && list[c] == NEW, second_holder_in_new_list);
	reached_if(state[c] == LOCKING && last_token && plain, second_holder_after_write);
	reached_if(state[c] == RENEWING, renewal);
	reached_if(state[c] == RENEWING && list[c] == NEW, renewal_in_new_list);
	reached_if(state[c] == RESUMING, resume);
	last_token = TOKEN(c);
	when(state[c] != RENEWING, write_record(c));
	end_round(c, HOLDING)
}

inline vote(v, c)
{
	votes[c] = votes[c] | BIT(v);
	when(!SLOW && CAN_HOLD(c), hold(c))
}

#define IS_FREE(v, c) (!HAS_OTHER(v, c) || WITHOUT_LEASE_CHECK)
#define CAN_LOCK(v, c) \
	(VOTES_IN(v, list[c]) && IS_FREE(v, c) && \
	(!wait || list[c] == OLD || state[c] == RESUMING) && \
	(BALLOT(c) + WITHOUT_OWNER > promise[v] || WITHOUT_BALLOT_CHECK))
/* Copied leases with one timestamp become one lease, which any of their holders renews. */
#define IS_SHARED(v, c) (TIE && LEASE(v, c))
#define CAN_RENEW(v, c) \
	((VOTES_IN(v, list[c]) || (WITHOUT_FROZEN_RENEWALS && HAS(VOTERS(list[c]), v))) && \
	(IS_FREE(v, c) || IS_SHARED(v, c) || (WITHOUT_SOLE_LEASE && LEASE(v, c))))

inline grant(v, c, is_stored, is_raised)
{
	learn(v, list[c]);
	when(!LEASE(v, c) && is_stored && (WITHOUT_REARM || WITHOUT_STORED_RENEWAL),
		on_disk[AT(v, c)] = TICKS);
	when(c == 0 && (is_raised || !LEASE(v, c)), raised[v] = resumed);
	LEASE(v, c) = GRANTED(v, c)
}

inline on_lock(v, c)
{
	grant(v, c, true, true);
	promise[v] = MAX(promise[v], BALLOT(c));
	vote(v, c)
}

inline on_renew(v, c)
{
	grant(v, c, !WITHOUT_STORED_RENEWAL, !WITHOUT_RAISED_TIMESTAMP);
	vote(v, c)
}

inline restart(v)
{
	for (j : 0 .. 2) {
		if
		:: WITHOUT_STORED_LEASE || (WITHOUT_STORED_RENEWAL && !on_disk[AT(v, j)]) ->
			drop(v, j)
		:: WITHOUT_REARM -> LEASE(v, j) = on_disk[AT(v, j)]
		:: else -> when(LEASE(v, j), LEASE(v, j) = GRANTED(v, j))
		fi
	}
	when(WITHOUT_CEILING, promise[v] = 0)
}

#define IS_ASKED(v, c) (!HAS(votes[c], v) && !MAJORITY(votes[c], VOTERS(list[c])))
#define RECEIVE(v, c) \
	:: d_step { \
		(state[c] == LOCKING || state[c] == RESUMING) && IS_ASKED(v, c) && \
		CAN_LOCK(v, c) -> on_lock(v, c) \
	} \
	:: d_step { state[c] == RENEWING && IS_ASKED(v, c) && CAN_RENEW(v, c) -> on_renew(v, c) } \
	:: d_step { STALE && state[c] != IDLE && CAN_RENEW(v, c) -> LEASE(v, c) = GRANTED(v, c) } \
	:: d_step { /* RELEASE, or a request of a later holder */ \
		LEASE(v, c) && (TIMESTAMP(v, c) < granted || state[c] == RELEASED || \
			(TIMESTAMP(v, c) < plain && WITHOUT_LASTING_LEASE) || \
			(state[c] == ORPHANED && WITHOUT_KEPT_LEASE)) -> drop(v, c) \
	}

proctype voter(byte v)
{
	do
	RECEIVE(v, 0)
	RECEIVE(v, 1)
	RECEIVE(v, 2)
	CHANGE_STEPS(v)
	:: d_step { RESTARTS -> restart(v) }
	od
}

/* It stops acting as the holder first. */
inline release(c)
{
	reached_if(valid[c], release);
	valid[c] = 0;
	when(WITHOUT_GRANT_PROOF, write_record(c));
	list[c] = OLD;
	end_round(c, RELEASED)
}

#define RESUME_WITH(ballot) \
	:: d_step { \
		RESUME && c == 0 && !resumed && state[c] == HOLDING -> \
		resumed = ballot; send(c, RESUMING) \
	}

proctype client(byte c)
{
	do
	:: d_step { state[c] == IDLE -> send(c, LOCKING) }
	:: d_step {
		c < RENEWERS && (state[c] == HOLDING || state[c] == RENEWING) &&
		(valid[c] || WITHOUT_CONTINUITY) -> send(c, RENEWING)
	}
	RESUME_WITH(3)
	RESUME_WITH(2 * CLIENTS + 1)
	:: d_step { CAN_HOLD(c) -> hold(c) }
	:: d_step { /* the daemon may have written the record, unknown to its client */
		state[c] == RESUMING ->
		when(HAS_MAJORITY(c) && pending[c], write_record(c));
		end_round(c, ORPHANED)
	}
	:: d_step { WITHOUT_TIMELY_RECORD && state[c] == LOCKING && HAS_MAJORITY(c) -> write_record(c) }
	:: d_step { PLAIN && c == 0 && !plain -> plain = 3 }
	:: d_step { /* its program may run until the deadline */
		BALLOT(c) < plain && (state[c] == HOLDING || state[c] == RENEWING) ->
		reached_if(valid[c], eviction);
		end_round(c, ORPHANED)
	}
	:: d_step { RELEASES && state[c] != IDLE && state[c] != RELEASED -> release(c) }
	:: d_step { /* it learns the new list, and repeats its request there */
		state[c] < ORPHANED && list[c] < CURRENT -> list[c] = NEW; votes[c] = 0
	}
	od
}

#define IS_OVER(c) \
	(state[c] != IDLE && state[c] != RELEASED && !valid[c] && (state[c] != LOCKING || !pending[c]))
#define count_down(timer) timer = timer - (timer > 0)

proctype time()
{
	do
	:: d_step {
		for (j : 0 .. AT(COPY, 0) - 1) {
			count_down(lease[j]);
			when(WITHOUT_REARM || !lease[j], on_disk[j] = (lease[j] && on_disk[j] -> on_disk[j] - 1 : 0))
		}
		for (j : 0 .. COPY - 1) { when(!LEASE(j, 0), raised[j] = 0) }
		for (j : 0 .. 2) {
			count_down(valid[j]);
			count_down(pending[j]);
			when(!SLOW && IS_OVER(j), end_round(j, ORPHANED); list[j] = OLD)
		}
		count_down(wait)
	}
	od
}

init {
	atomic {
		read_options();
		for (j : 0 .. 5) { when(HAS(OLD_VOTERS | NEW_VOTERS, j), run voter(j)) }
		for (j : 0 .. CLIENTS - 1) { run client(j) }
		run time()
	}
}
