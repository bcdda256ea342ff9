# SPDX-License-Identifier: MIT
"""Judges a whole history: the safety of each key and lock, the hosts' views, and progress."""

from collections import Counter

from canary_client import CANARY
from check_half_broken import check_half_broken, summarize_half_broken
from check_listings import check_listings, summarize_listings
from check_locks import check_lock
from check_registers import check_counter, check_register
from check_verdicts import check_verdicts, summarize_verdicts
from check_views import check_views, summarize_views
from history import Event, Violation, group_by, select
from register_client import COUNTER, count_of

# A run with fewer successes under faults shows nothing. Both are far below the usual rates.
WRITES_PER_SECOND_MIN = 0.5
HOLDS_PER_SECOND_MIN = 0.02


def under_faults(events):
    """The events from the start of the clients to the end of the schedule."""
    steps = select(events, "step")
    return [event for event in events if steps and steps[0].end <= event.end <= steps[-1].end]


def without_canaries(events):
    """They have no rivals, so their successes say little about the other clients."""
    return [event for event in events if not (event.key or "").startswith(CANARY)]


def check_activity(events):
    events = without_canaries(under_faults(events))
    seconds = sum(step.arguments[0] for step in events if step.action == "sleep")
    ops = select(events, "op")
    writes = sum(op.op == "set" and op.outcome == "ok" for op in ops)
    reads = [op.outcome != "failed" for op in ops if op.op == "read"]
    holds = sum(hold.last is not None for hold in select(events, "hold"))
    counts = [("writes", writes, WRITES_PER_SECOND_MIN), ("locks", holds, HOLDS_PER_SECOND_MIN)]
    if reads:
        counts.append(("quorum reads", sum(reads), WRITES_PER_SECOND_MIN))
    for name, count, rate in counts:
        if count < max(1, rate * seconds):
            yield Violation("progress", f"only {count} {name} succeeded in {seconds:.0f} s", [])


def check_final(final, ops):
    reads = [Event(read) for read in final.reads]
    if len({(read.outcome, read.version, read.value) for read in reads}) > 1 \
            or reads[0].outcome == "failed":
        yield Violation("divergence", f"the hosts do not agree on {final.key}", reads)
    elif final.key == COUNTER:
        yield from check_counter(ops, count_of(reads[0]))


def check(events):
    """Returns the violations."""
    violations = [Violation(p.kind, p.text, []) for p in select(events, "problem")]
    if not select(events, "recovered"):
        # Writes that were still in flight are missing, and would look like phantoms.
        ignored = {"phantom-value"}
        violations.append(Violation("progress", "the run did not reach its end", []))
    else:
        ignored = set()
        violations += check_activity(events)
    keys = group_by("key", select(events, "op"))
    for ops in keys.values():
        violations += check_register(ops)
    for final in select(events, "final"):
        violations += check_final(final, keys.get(final.key, []))
    steps = select(events, "step")
    for holds in group_by("key", select(events, "hold")).values():
        violations += check_lock(holds, steps)
    violations += check_views(events)
    violations += check_half_broken(events)
    violations += check_verdicts(events)
    violations += check_listings(events)
    return [violation for violation in violations if violation.kind not in ignored]


def recovery_seconds(events):
    """How long after the last fault every host had written, and the mutex was first held."""
    healed = select(events, "healed")[0].end
    writes = [op.end for op in select(events, "op") if op.key.startswith("recovery/")]
    locks = [hold.first for hold in select(events, "hold")
             if hold.key == "mutex" and (hold.first or 0) > healed]
    return max(writes) - healed, min(locks) - healed


def summarize(events):
    contended = without_canaries(events)
    ops = select(contended, "op")
    writes = Counter(op.outcome for op in ops if op.op in ("set", "delete"))
    reads = sum(op.op == "read" and op.outcome != "failed" for op in ops)
    holds = [hold for hold in select(contended, "hold") if hold.first is not None]
    text = (f"writes: {writes['ok']} ok, {writes['conflict'] + writes['absent']} rejected, "
            f"{writes['failed']} failed, {writes['unknown']} unknown; reads: {reads}; "
            f"locks: {len(holds)} held, {sum(bool(hold.lost) for hold in holds)} lost")
    if select(events, "recovered"):
        text += "; recovery: writes %.1f s, lock %.1f s" % recovery_seconds(events)
    for part in summarize_views, summarize_verdicts, summarize_listings:
        text += "\n  " + part(events)
    text += "".join("\n  " + line for line in summarize_half_broken(events))
    return text
