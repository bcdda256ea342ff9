# SPDX-License-Identifier: MIT
"""Checks that a host whose quorum writes or locks keep timing out does not report ok.

The check knows no causes, so it ignores the steps.
"""

from collections import Counter, namedtuple

from canary_client import CANARY
from history import Violation, group_by, select

OUTAGE_SECONDS = 10

# A host that pauses for longer between two attempts has not kept trying.
GAP_SECONDS = 2

# A status that takes no longer after the last timeout belongs to the end of the outage.
PROMPT_SECONDS = 0.25

WRITE_TIMEOUTS = {"unsettled", "unknown", "timeout"}
LOCK_TIMEOUT_STATUS = 4

# An attempt that has not timed out got its response between `begin` and `end`.
Attempt = namedtuple("Attempt", "begin end has_timed_out event")


def write_attempts(events):
    """The delete of an absent key writes nothing, so it returns even if no write can."""
    return [Attempt(op.begin, op.end, op.error in WRITE_TIMEOUTS, op)
            for op in select(events, "op")
            if op.wait and op.op != "read" and op.error != "not_found"]


def lock_attempts(events):
    return [Attempt(hold.begin, hold.first or hold.end,
                    hold.first is None and hold.status == LOCK_TIMEOUT_STATUS, hold)
            for hold in select(events, "hold")]


def series_of_timeouts(attempts):
    """Only the canary's count: other clients have rivals, short timeouts or need all members."""
    series = []
    for attempt in attempts:
        if attempt.has_timed_out and attempt.event.key.startswith(CANARY):
            if not series or attempt.begin - series[-1][-1].end > GAP_SECONDS:
                series.append([])
            series[-1].append(attempt)
    return series


def concludes_outage(status, timeouts, responses):
    """Whether every attempt timed out from long enough before the status until its response."""
    begin = status.begin - OUTAGE_SECONDS
    last = timeouts[-1]
    # Within the last attempt, or later, the fault may already have ended.
    is_inside = status.end <= last.begin
    is_prompt = last.end <= status.begin and status.end <= last.end + PROMPT_SECONDS
    return (timeouts[0].begin <= begin and (is_inside or is_prompt)
            and not any(begin <= other.end and other.begin <= status.end for other in responses))


def outages(events):
    """Yields the host, what timed out, those attempts, and the statuses that must not be ok."""
    for host, own in group_by("host", [event for event in events if event.host]).items():
        statuses = select(own, "status")
        for name, attempts in ("writes", write_attempts(own)), ("locks", lock_attempts(own)):
            responses = [attempt for attempt in attempts if not attempt.has_timed_out]
            for timeouts in series_of_timeouts(attempts):
                if due := [s for s in statuses if concludes_outage(s, timeouts, responses)]:
                    yield host, name, timeouts, due


def check_verdicts(events):
    for host, name, timeouts, statuses in outages(events):
        if wrong := [status for status in statuses if status.ok]:
            evidence = [attempt.event for attempt in timeouts if attempt.begin < wrong[0].begin]
            steps = [step for step in select(events, "step")
                     if step.begin < wrong[0].end and step.action != "sleep"]
            yield Violation(
                "false-ok", f"the {name} of {host} timed out from {timeouts[0].begin:.3f} to "
                f"{timeouts[-1].end:.3f}, but {len(wrong)} of {len(statuses)} statuses were ok",
                [*steps[-1:], *evidence[-2:], wrong[0]])


def summarize_verdicts(events):
    attempts = [attempt for attempt in write_attempts(events) + lock_attempts(events)
                if attempt.event.key.startswith(CANARY)]
    counts = Counter()
    for _, name, _, statuses in outages(events):
        counts.update({name: 1, "statuses": len(statuses)})
    return (f"outages: {counts['writes']} of writes, {counts['locks']} of locks; checked "
            f"{counts['statuses']} statuses; {sum(attempt.has_timed_out for attempt in attempts)} "
            f"of {len(attempts)} attempts timed out")
