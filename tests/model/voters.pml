/* SPDX-License-Identifier: MIT */
/*
 * Who counts towards a quorum, over up to CHANGES changes among NODES nodes.
 *
 * A write and a change are one step each here, taken by any set of nodes that can reach
 * each other; the other models justify that. Scenarios:
 *   FIRST      node 0 has just bootstrapped, and is the only one with a list
 *   STOPS      nodes stop cleanly and return
 *   PERMANENT  the set of nodes that then keep their vote
 *   FORGETS    the operator forgets the nodes that one node cannot reach
 *   EXPIRY     a node takes any other one for expired, also one that is only cut off
 *   SPARES     a list grows, shrinks or has voters replaced
 *   LOSSES     so many nodes lose their state
 */
#define OPTIONS(X) \
	X(NODES) X(CHANGES) X(STOPS) X(EXPIRY) X(SPARES) X(LOSSES) X(WITHOUT_STOP_CHANGE) \
	X(WITHOUT_EXPIRY_CHANGE) X(WITHOUT_VOTE_ID) X(WITHOUT_ALL_HOSTS) X(WITHOUT_CURRENT_LIST) \
	X(PERMANENT) X(FORGETS) X(WITHOUT_SAFE_FORGET) X(FIRST) X(WITHOUT_BOOTSTRAP) \
	X(WITHOUT_VOTER_LIST)
#define PROPERTIES(X) X(one_quorum) X(write_survives)
#include "common.pml"

#define ALL (BIT(NODES) - 1)

/* Lists, by epoch. */
byte voters[4] = 7;
byte lost[4];    /* no longer have the vote ID that the list names */
byte retired[4]; /* are frozen for good, or know a later list */
byte latest;

hidden byte next;
byte running, losses;
byte unlisted;      /* have no list: new, uninvited or wiped; only with FIRST */
byte has_write = 3; /* the last acknowledged one */
byte uncounted[4];  /* whom each node has dropped on its own; used only by the switches */

#define VOTES(set, e) ((set) & running & voters[e] & ~lost[e] & ~retired[e])
#define IS_QUORUM(set, e) MAJORITY(VOTES(set, e), voters[e])

inline use_quorum(set, e)
{
	require(one_quorum, e == latest);
	require(write_survives, VOTES(set, e) & has_write)
}

inline write(set, e)
{
	use_quorum(set, e);
	has_write = VOTES(set, e);
	for (j : 1 .. e) {
		when(!WITHOUT_CURRENT_LIST, retired[j - 1] = retired[j - 1] | (has_write & voters[j - 1]))
	}
	reached_if(STOPS && COUNT(running) == 1, write_on_last_host);
	reached_if(FIRST && COUNT(voters[e]) > 2, write_in_grown_list);
	reached_if(lost[0] && e > 0, write_after_loss)
}

/* The members of `set` are the sources, and store the copy if they are new voters. */
#define CAN_COPY(set, list) (latest < CHANGES && MAJORITY((set) & running, list))
inline change(set, e, new_voters)
{
	use_quorum(set, e);
	when(!WITHOUT_CURRENT_LIST, retired[e] = retired[e] | VOTES(set, e));
	latest++;
	voters[latest] = new_voters;
	has_write = has_write | (set & new_voters)
}

/* Lost votes leave no majority, and the host of every voter responds. */
#define CAN_FORCE(set, e) \
	(LOSSES && lost[e] && !((set) & retired[e]) && \
	(WITHOUT_ALL_HOSTS -> VOTES(set, e) : \
		!MAJORITY(~lost[e], voters[e]) && !(voters[e] & ~(set)) && VOTES(set, e)))

inline lose_state(v)
{
	has_write = has_write & ~BIT(v);
	when(FIRST, unlisted = unlisted | BIT(v));
	for (j : 0 .. latest) {
		retired[j] = retired[j] & ~BIT(v);
		when(!WITHOUT_VOTE_ID, lost[j] = lost[j] | (BIT(v) & voters[j]))
	}
}

/* With the switch, those who hear of the stop drop the node. */
inline stop(v, set)
{
	running = running & ~BIT(v);
	for (j : 0 .. NODES - 1) {
		when(WITHOUT_STOP_CHANGE && HAS(set & running, j), uncounted[j] = uncounted[j] | BIT(v))
	}
}

#define STAYING (running & ~BIT(v))
#define CHANGE_TO(list) \
	:: d_step { SPARES && IS_QUORUM(set, e) && CAN_COPY(set, list) -> change(set, e, list) }

/* Node v acts in list e, and reaches the nodes in `set`. */
inline act()
{
	if
	:: d_step { MAJORITY(VOTES(set, e), voters[e] & ~uncounted[v]) -> write(set, e) }
	:: d_step { /* no change is needed or wanted, or it times out */
		STOPS ->
		stop(v, set);
		reached_if(HAS(PERMANENT & voters[e], v) && !MAJORITY(running, voters[e]), stop_with_vote);
		reached(stop)
	}
	:: d_step {
		STOPS && !HAS(PERMANENT, v) && !WITHOUT_STOP_CHANGE && !MAJORITY(STAYING, voters[e]) &&
		IS_QUORUM(set, e) && CAN_COPY(set, STAYING) ->
		change(set, e, STAYING);
		stop(v, set);
		reached(change_before_stop)
	}
	:: d_step {
		EXPIRY && IS_QUORUM(set, e) && CAN_COPY(set, voters[e] & set) ->
		reached_if(voters[e] & ~set, expired_voter_dropped);
		next = voters[e] & set;
		change(set, e, next)
	}
	:: d_step { /* without a quorum this is an override */
		FORGETS && (voters[e] & ~set) && (IS_QUORUM(set, e) || WITHOUT_SAFE_FORGET) &&
		CAN_COPY(set, set) ->
		next = set;
		change(set, e, next);
		reached(forgotten_voter_dropped)
	}
	:: d_step { WITHOUT_EXPIRY_CHANGE -> uncounted[v] = ALL & ~set }
	:: d_step {
		CAN_FORCE(set, e) && CAN_COPY(set, set) ->
		next = set;
		reached(forced_change);
		change(set, e, next)
	}
	CHANGE_TO(3)
	CHANGE_TO(7)
	CHANGE_TO(9)
	CHANGE_TO(14)
	CHANGE_TO(15)
	:: skip
	fi
}

/* Node v has no list. It learns one, or waits. With the switches it starts a cluster by
 * itself, or asks a majority of the members. */
inline seek()
{
	if
	:: d_step { set & ~unlisted -> unlisted = unlisted & ~BIT(v) }
	:: d_step { WITHOUT_BOOTSTRAP && set == BIT(v) -> require(write_survives, set & has_write) }
	:: d_step {
		WITHOUT_VOTER_LIST && MAJORITY(set, ALL) -> require(write_survives, set & has_write)
	}
	:: skip
	fi
}

proctype node(byte v)
{
	byte set, e;

	do
	:: atomic {
		HAS(running, v) ->
		select(set : 1 .. ALL);
		select(e : 0 .. latest);
		if
		:: HAS(set & ~unlisted, v) && !(set & ~running) -> act()
		:: HAS(set & unlisted, v) && !(set & ~running) -> seek()
		:: else
		fi;
		set = 0;
		e = 0
	}
	:: d_step { !HAS(running, v) -> running = running | BIT(v) }
	:: d_step { losses < LOSSES -> lose_state(v); losses++ }
	od
}

init {
	atomic {
		read_options();
		running = ALL;
		when(FIRST, voters[0] = BIT(0); has_write = BIT(0); unlisted = ALL & ~BIT(0));
		for (j : 0 .. NODES - 1) { run node(j) }
	}
}
