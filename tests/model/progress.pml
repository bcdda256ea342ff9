/* SPDX-License-Identifier: MIT */
/*
 * How long one half-broken host can hold up the others. Time passes in ticks of about a
 * second. A healthy host acts within the tick in which it may; the bad one at any time.
 *
 * With CHANGE, one of five voters is absent. The bad one may freeze the others whenever they
 * are free, except just after its last attempt, and never completes a change.
 *
 * With RETRY, a majority of five voters has promised to a writer, whose record is out. The bad
 * voter may be among them, confirms nothing, and drops its reservation at any time.
 *
 * Otherwise the bad host and a healthy one want the same key. The bad one is LOSSY, and then
 * takes any time for an attempt. Or it stops receiving at some point.
 *
 * These rules only choose who acts when. The other models show that any choice is safe.
 */
#define OPTIONS(X) \
	X(CHANGE) X(RETRY) X(LOSSY) \
	X(WITHOUT_TURNS) X(WITHOUT_TURN_AFTER_FAILURE) X(WITHOUT_FREEZE_LIMIT) \
	X(WITHOUT_FIRST_PLACE) X(WITHOUT_READ_FIRST) X(WITHOUT_SILENCE_LIMIT) \
	X(WITHOUT_PRECEDENCE) X(WITHOUT_KEPT_TURN)
#define PROPERTIES(X) \
	X(replaced_in_time) X(short_stall) X(healthy_leader) X(key_in_time) X(outcome_known)
#include "common.pml"

/* --- a voter change --- */

#define VOTERS 31
#define REPLACE_AFTER 2
#define TURN 3
#define FREEZE_LIMIT 2

byte bad, absent;
byte ticks, frozen_ticks, stalled_ticks;
bool frozen, has_failed, is_pausing;

#define LIVE (VOTERS & ~BIT(absent))
#define HEALTHY (LIVE & ~BIT(bad))
#define RANK(v) COUNT(LIVE & (BIT(v) - 1))

#define HAS_TURN(v) \
	((has_failed && !WITHOUT_TURN_AFTER_FAILURE) || (ticks >= TURN * RANK(v) && !WITHOUT_TURNS))
#define CAN_LEAD(v) \
	(HAS(HEALTHY, v) && !frozen && (RANK(v) == 0 -> ticks >= REPLACE_AFTER : HAS_TURN(v)))
#define ANY_CAN_LEAD (CAN_LEAD(0) || CAN_LEAD(1) || CAN_LEAD(2) || CAN_LEAD(3) || CAN_LEAD(4))

#define MUST_THAW (frozen && frozen_ticks == FREEZE_LIMIT && !WITHOUT_FREEZE_LIMIT)

#define NEXT_LEADER(v) (WITHOUT_FIRST_PLACE -> (absent == 0 -> 1 : 0) : (v))
#define LEAD(v) \
	:: CAN_LEAD(v) -> \
		reached_if(RANK(v) > 0, turn); \
		require(healthy_leader, NEXT_LEADER(v) != bad); \
		break

proctype change()
{
	select(bad : 0 .. 4);
	select(absent : 0 .. 4);
	bad != absent;
	do
	LEAD(0)
	LEAD(1)
	LEAD(2)
	LEAD(3)
	LEAD(4)
	:: d_step { RANK(bad) == 0 && !frozen && !is_pausing -> frozen = true; frozen_ticks = 0 }
	:: d_step { frozen -> frozen = false; has_failed = true; is_pausing = true }
	:: d_step {
		!ANY_CAN_LEAD && !MUST_THAW ->
		ticks++;
		frozen_ticks = frozen_ticks + frozen;
		stalled_ticks = stalled_ticks + frozen;
		is_pausing = false;
		require(short_stall, stalled_ticks <= FREEZE_LIMIT);
		require(replaced_in_time, ticks <= 3 * TURN + FREEZE_LIMIT)
	}
	od
}

/* --- a key --- */

#define SILENCE_LIMIT 2

bool is_deaf, has_heard = true; /* the voters, in the last tick */
bool reserved;
byte reserved_ticks, waited_ticks;

#define CAN_RESERVE (!reserved && (has_heard || WITHOUT_READ_FIRST))
#define MUST_RELEASE \
	(reserved && !LOSSY && (!is_deaf || \
		(reserved_ticks == SILENCE_LIMIT && !WITHOUT_SILENCE_LIMIT)))
#define HEALTHY_WINS (!reserved || (LOSSY && reserved_ticks > 0 && !WITHOUT_PRECEDENCE))

proctype key()
{
	do
	:: d_step { !LOSSY -> is_deaf = true }
	:: d_step { CAN_RESERVE -> reserved = true; reserved_ticks = 0 }
	:: d_step { reserved && (LOSSY || MUST_RELEASE) -> reserved = false }
	:: d_step {
		/* The healthy host asks several times in a tick, but may miss each gap. */
		!MUST_RELEASE ->
		has_heard = !is_deaf;
		reserved_ticks = reserved_ticks + reserved;
		if
		:: HEALTHY_WINS ->
			reached_if(is_deaf || reserved, key_beside_bad_host);
			reserved = false;
			waited_ticks = 0
		:: else -> waited_ticks++
		fi;
		require(key_in_time, waited_ticks <= SILENCE_LIMIT)
	}
	od
}

/* --- an unconfirmed write --- */

byte writer, rival; /* the voters that have reserved the key for each */
bool has_retried;

#define FREE (VOTERS & ~BIT(bad) & ~writer & ~rival)

proctype retry()
{
	byte voter;

	select(bad : 0 .. 4);
	select(writer : 0 .. 31);
	MAJORITY(writer, VOTERS);
	do
	:: MAJORITY(writer & ~BIT(bad), VOTERS) ->
		reached_if(has_retried, confirmed_by_retry);
		break
	:: writer = writer & ~BIT(bad)
	:: rival = 0
	:: d_step { has_retried = true; writer = (WITHOUT_KEPT_TURN -> 0 : writer) }
	:: select(voter : 0 .. 4);
		if
		:: HAS(FREE, voter) && has_retried -> writer = writer | BIT(voter)
		:: HAS(FREE, voter) -> rival = rival | BIT(voter)
		:: else
		fi;
		require(outcome_known, !MAJORITY(rival, VOTERS))
	od
}

init {
	atomic {
		read_options();
		if
		:: CHANGE -> run change()
		:: RETRY -> run retry()
		:: else -> run key()
		fi
	}
}
