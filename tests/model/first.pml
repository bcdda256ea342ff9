/* SPDX-License-Identifier: MIT */
/*
 * The first voter list, among four nodes that disagree about who the members are.
 *
 * Attempt a (1 to ATTEMPTS) has ballot a and wants list a, whose voters are the 2 to VIEW
 * members that its coordinator counts. Attempts that count different members can decide
 * different lists, and each node adopts the first that it hears of. It drops a list that
 * it knows to have lost its majority to others. Thawing and the copy are as in paxos.pml,
 * and lists that have a quorum merge as in merge.pml; both are left out.
 *
 * With SOLE, only the member with the lowest number is a voter, as with node.voter = never.
 * With STALE, a node judges its voters by the lists that they had when it last heard them.
 */
#define OPTIONS(X) \
	X(ATTEMPTS) X(VIEW) X(SOLE) X(STALE) \
	X(WITHOUT_ALL_MEMBERS) X(WITHOUT_DROP) X(WITHOUT_DROP_CHECK)
#define PROPERTIES(X) X(one_first_list) X(no_quorum_dropped) X(lists_have_quorums)
#include "common.pml"

/* Nodes. */
byte promise[4], accepted[4]; /* attempts */
byte list[4];
byte foreign[4]; /* the voters that had another list when last heard */

/* Attempts, and their lists. */
byte members[4], sources[4], acceptors[4], highest[4], proposal[4];
byte decided, had_quorum;

#define VOTERS(l) (SOLE -> members[l] & ~(members[l] - 1) : members[l])
#define ENOUGH(set, a) (WITHOUT_ALL_MEMBERS -> MAJORITY(set, members[a]) : (set) == members[a])
#define HOLDS(v, l) (list[v] == (l) -> BIT(v) : 0)
#define HOLDERS(l) (HOLDS(0, l) | HOLDS(1, l) | HOLDS(2, l) | HOLDS(3, l))
#define HAS_QUORUM(l) MAJORITY(HOLDERS(l), VOTERS(l))

/* Whether attempt a counts enough voters of list l to propose it. */
#define CAN_PROPOSE(a, l) ((l) && MAJORITY(members[a], VOTERS(l)))

#define CAN_FREEZE(v, a) (HAS(members[a], v) && !list[v] && !proposal[a] && (a) > promise[v])
inline on_freeze(v, a)
{
	promise[v] = a;
	sources[a] = sources[a] | BIT(v);
	highest[a] = MAX(highest[a], accepted[v]);
	when(ENOUGH(sources[a], a),
		proposal[a] = (CAN_PROPOSE(a, proposal[highest[a]]) -> proposal[highest[a]] : a);
		highest[a] = 0)
}

inline decide(a)
{
	require(one_first_list,
		ATTEMPTS > 2 || (decided | BIT(a)) != (BIT(1) | BIT(2)) || !CAN_PROPOSE(2, 1) ||
			proposal[2] == 1);
	reached_if(decided && proposal[a] == a, separate_lists);
	reached_if(proposal[a] != a, recovery);
	decided = decided | BIT(a)
}

#define CAN_ACCEPT(v, a) (proposal[a] && !list[v] && promise[v] == (a) && accepted[v] != (a))
inline on_accept(v, a)
{
	accepted[v] = a;
	acceptors[a] = acceptors[a] | BIT(v);
	when(ENOUGH(acceptors[a], a), decide(a))
}

inline adopt(v, l)
{
	require(no_quorum_dropped, !HAS(had_quorum, list[v]) || !HAS(VOTERS(list[v]), v));
	reached_if(list[v], drop);
	list[v] = l;
	promise[v] = 0;
	accepted[v] = 0;
	foreign[v] = 0;
	when(HAS_QUORUM(l), had_quorum = had_quorum | BIT(l))
}

#define LOYAL(v) (STALE -> ~foreign[v] : HOLDERS(list[v]) | HOLDERS(0))
#define IS_ABANDONED(v) \
	(!WITHOUT_DROP && (WITHOUT_DROP_CHECK || !MAJORITY(LOYAL(v), VOTERS(list[v]))))

/* Node v gets the list of node u, and that is news. */
#define IS_FOREIGN(v, u) (STALE && list[u] != list[v] && HAS(VOTERS(list[v]), u))
#define CAN_HEAR(v, u) \
	(list[v] && list[u] && \
	(IS_FOREIGN(v, u) != HAS(foreign[v], u) || (list[u] != list[v] && IS_ABANDONED(v))))
inline on_voters(v, u)
{
	foreign[v] = (IS_FOREIGN(v, u) -> foreign[v] | BIT(u) : foreign[v] & ~BIT(u));
	when(list[u] != list[v] && IS_ABANDONED(v), adopt(v, list[u]))
}

#define RECEIVE(v, a) \
	:: d_step { CAN_FREEZE(v, a) -> on_freeze(v, a) } \
	:: d_step { CAN_ACCEPT(v, a) -> on_accept(v, a) } \
	:: d_step { HAS(decided, a) && !list[v] -> adopt(v, proposal[a]) }
#define HEAR(v, u) \
	:: d_step { CAN_HEAR(v, u) -> on_voters(v, u) }

proctype node(byte v)
{
	do
	RECEIVE(v, 1)
	RECEIVE(v, 2)
	RECEIVE(v, 3)
	HEAR(v, 0)
	HEAR(v, 1)
	HEAR(v, 2)
	HEAR(v, 3)
	od
}

init {
	byte a, set;

	atomic {
		read_options();
		/* By symmetry, attempt 1 counts the first nodes. */
		for (a : 1 .. ATTEMPTS) {
			select(set : 3 .. 15);
			COUNT(set) >= 2 && COUNT(set) <= VIEW && (a > 1 || !(set & (set + 1)));
			members[a] = set
		}
		set = 0;
		for (j : 0 .. 3) { run node(j) }
	}
	/* All messages have arrived. */
	timeout;
	for (a : 0 .. 3) { require(lists_have_quorums, !list[a] || HAS_QUORUM(list[a])) }
}
