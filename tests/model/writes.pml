/* SPDX-License-Identifier: MIT */
/*
 * Conditional writes of one key, and a quorum read, beside a voter change.
 *
 * Write w (1 to WRITES) has ballot w and begins at any time, which covers all clocks. With
 * TIE, writes 1 and 2 have the same ballot. Its base is any record that was ever written,
 * acknowledged or not, which covers a retry on its own record. Write 1 is a delete.
 * Record 0 is the key's initial value.
 */
#define OPTIONS(X) \
	CHANGE_OPTIONS(X) X(WRITES) X(TIE) X(GOSSIP) X(READS) \
	X(WITHOUT_BASE_CHECK) X(WITHOUT_TOMBSTONES) X(WITHOUT_STRICT_BALLOT) X(WITHOUT_CEILING) \
	X(WITHOUT_PREPARE_MAJORITY) X(WITHOUT_CONFIRM_MAJORITY) X(WITHOUT_PROMISE_CHECK) \
	X(WITHOUT_FLUSH) X(WITHOUT_READ_MAJORITY) X(WITHOUT_ONE_LIST) X(WITHOUT_FROZEN_READS) \
	X(WITHOUT_COPIED_RECORDS) X(WITHOUT_COPIED_TOMBSTONES) X(WITHOUT_COPIED_PROMISE) \
	X(WITHOUT_COPY_FLUSH) X(WITHOUT_EXACT_CONFIRMATION)
#define PROPERTIES(X) X(one_chain) X(fresh_read)
#include "common.pml"

#define BALLOT(w) (TIE && (w) == 2 -> 1 : (w))
#define IS_DELETE(w) ((w) == 1)

/* Voters. The ceiling on disk equals the promise; a higher one only refuses more. */
byte record[6], flushed[6], promise[6];

/* Proposers. `votes` are the responses to the request in flight. */
#define IDLE 0
#define PREPARING 1
#define CONFIRMING 2
#define ACKNOWLEDGED 3
byte state[5], base[5], list[5], votes[5];
byte history[5]; /* the set of writes that a record includes */
#define IS_WRITTEN(w) ((w) == 0 || state[w] >= CONFIRMING)

/* The reader: what was acknowledged when it began, and who has reported less. */
byte expected, read_list, stale;

byte copied_record, copied_promise;

inline read_source(v)
{
	when(!WITHOUT_COPIED_RECORDS && !(WITHOUT_COPIED_TOMBSTONES && IS_DELETE(record[v])),
		copied_record = MAX(copied_record, record[v]));
	when(!WITHOUT_COPIED_PROMISE, copied_promise = MAX(copied_promise, promise[v]))
}

inline store_copy(v)
{
	record[v] = MAX(record[v], copied_record);
	promise[v] = MAX(promise[v], copied_promise);
	when(!WITHOUT_COPY_FLUSH, flushed[v] = record[v])
}

#define forget_copy() copied_record = 0; copied_promise = 0
#define on_decision() skip
#include "change.pml"

/* Every record that can replace an acknowledged one includes it. */
inline check_chain()
{
	for (j : 1 .. WRITES) {
		for (k : 1 .. WRITES) {
			require(one_chain, state[j] != ACKNOWLEDGED || !IS_WRITTEN(k) ||
				BALLOT(k) < BALLOT(j) || HAS(history[k], j))
		}
	}
}

#define CAN_PROMISE(v, w) \
	(state[w] == PREPARING && VOTES_IN(v, list[w]) && !HAS(votes[w], v) && \
	(record[v] <= base[w] || WITHOUT_BASE_CHECK || \
		(WITHOUT_TOMBSTONES && IS_DELETE(record[v]))) && \
	BALLOT(w) + WITHOUT_STRICT_BALLOT > MAX(promise[v], BALLOT(record[v])))

/* A voter that lacks the record is sent it with the request. */
#define CAN_CONFIRM(v, w) \
	(state[w] == CONFIRMING && VOTES_IN(v, list[w]) && !HAS(votes[w], v) && \
	(record[v] > (w) -> WITHOUT_EXACT_CONFIRMATION : \
		promise[v] <= BALLOT(w) || WITHOUT_PROMISE_CHECK))

/* The majority completes at once. A later completion only delays the record, as slow
 * gossip does, or the acknowledgement, which weakens both properties. */
inline on_prepare(v, w)
{
	learn(v, list[w]);
	promise[v] = BALLOT(w);
	votes[w] = votes[w] | BIT(v);
	if
	:: MAJORITY(votes[w], VOTERS(list[w])) || WITHOUT_PREPARE_MAJORITY ->
		state[w] = CONFIRMING;
		history[w] = history[base[w]] | BIT(w);
		reached_if(base[w] && state[base[w]] != ACKNOWLEDGED, unacknowledged_base);
		base[w] = 0;
		votes[w] = 0;
		check_chain()
	:: else
	fi
}

inline on_confirm(v, w)
{
	learn(v, list[w]);
	record[v] = MAX(record[v], w);
	when(!WITHOUT_FLUSH, flushed[v] = record[v]);
	votes[w] = votes[w] | BIT(v);
	if
	:: MAJORITY(votes[w], VOTERS(list[w])) || WITHOUT_CONFIRM_MAJORITY ->
		state[w] = ACKNOWLEDGED;
		reached_if(COUNT(history[w]) == WRITES, full_chain);
		reached_if(list[w] == NEW && COUNT(history[w]) > 1, chain_in_new_list);
		votes[w] = 0;
		list[w] = OLD;
		check_chain()
	:: else
	fi
}

#define CAN_REPORT(v) \
	(expected && (READS_IN(v, read_list) || \
		(WITHOUT_FROZEN_READS && HAS(VOTERS(read_list), v))))

inline on_read(v)
{
	if
	:: record[v] < expected -> stale = stale | BIT(v)
	:: else -> reached(read)
	fi;
	require(fresh_read,
		!(WITHOUT_READ_MAJORITY -> stale : MAJORITY(stale, VOTERS(read_list))))
}

#define RECEIVE(v, w) \
	:: d_step { CAN_PROMISE(v, w) -> on_prepare(v, w) } \
	:: d_step { CAN_CONFIRM(v, w) -> on_confirm(v, w) } \
	:: d_step { GOSSIP && IS_WRITTEN(w) && record[v] < w -> record[v] = w }

proctype voter(byte v)
{
	do
	RECEIVE(v, 1)
	RECEIVE(v, 2)
	RECEIVE(v, 3)
	RECEIVE(v, 4)
	CHANGE_STEPS(v)
	:: d_step { CAN_REPORT(v) -> on_read(v) }
	:: d_step { /* a crash */
		record[v] != flushed[v] || WITHOUT_CEILING ->
		record[v] = flushed[v];
		when(WITHOUT_CEILING, promise[v] = 0)
	}
	od
}

#define BEGIN(b) \
	:: d_step { state[w] == IDLE && IS_WRITTEN(b) -> state[w] = PREPARING; base[w] = b }
#define READ(l) \
	:: d_step { \
		READS && !expected && state[w] == ACKNOWLEDGED && l <= CURRENT -> \
		expected = w; read_list = l \
	}

proctype proposer(byte w)
{
	do
	BEGIN(0)
	BEGIN(1)
	BEGIN(2)
	BEGIN(3)
	BEGIN(4)
	READ(OLD)
	READ(NEW)
	:: d_step { /* it learns the new list, and repeats its request there */
		(state[w] == PREPARING || state[w] == CONFIRMING) && list[w] < CURRENT ->
		list[w] = NEW;
		when(!WITHOUT_ONE_LIST, votes[w] = 0)
	}
	od
}

init {
	atomic {
		read_options();
		for (j : 0 .. 5) { when(HAS(OLD_VOTERS | NEW_VOTERS, j), run voter(j)) }
		for (j : 1 .. WRITES) { run proposer(j) }
	}
}
