# SPDX-License-Identifier: MIT
"""Checks the holds of one lock. A program certainly ran from its `first` to its `last`.

Each slot of a semaphore must behave as a lock of its own.
"""

import re
import signal

from history import Event, Violation, group_by

TOKEN_MAX = 2**63 - 1

# Success, no daemon, timeout, held or lost, refused, and a program that was stopped.
EXIT_STATUSES = {0, 3, 4, 5, 7, 128 + signal.SIGKILL, 128 + signal.SIGTERM}


def check_overlap(holds):
    running = []
    for hold in holds:
        running = [other for other in running if other.last >= hold.first] + [hold]
        if len(running) > 1:
            seconds = min(other.last for other in running) - hold.first
            yield Violation("lock-overlap", f"{len(running)} programs ran under {hold.key} "
                            f"for {seconds:.3f} s", running)
        if not 1 <= hold.slot <= hold.limit:
            yield Violation("lock-overlap", f"slot {hold.slot} is outside the limit", [hold])


def check_tokens(holds):
    previous = None
    for hold in holds:
        if not re.fullmatch(r"[0-9]+", hold.token or "") or int(hold.token) > TOKEN_MAX:
            yield Violation("lock-token", "the token is missing or malformed", [hold])
            continue
        if previous and int(hold.token) <= int(previous.token):
            yield Violation("lock-token", "the token did not increase", [previous, hold])
        previous = hold


def check_status(holds):
    for hold in holds:
        if hold.status == 0 and hold.lost:
            yield Violation("lock-status", "a lost lock exited with 0", [hold])
        elif hold.status == 0 and hold.first is None:
            yield Violation("lock-status", "exit status 0 without the program", [hold])
        elif hold.status not in EXIT_STATUSES:
            yield Violation("crash", f"rumor lock ended with status {hold.status}", [hold])


def is_struck(hold, steps):
    return any(hold.host in step.arguments[0] and step.begin <= hold.end and hold.begin <= step.end
               for step in steps)


def check_handover(holds, crashes, losses):
    """A holder sees the plain writes of those that released the lock cleanly before it.

    A daemon that crashes under a holder may lose what it has fetched for it. Only the crashes
    in `losses` can also lose the holder's own write. A release that prints a warning has not
    completed.
    """
    writer = None
    for hold in holds:
        if writer and hold.saw is not None and writer.last < hold.first \
                and hold.saw < writer.wrote and not is_struck(hold, crashes):
            yield Violation("handover", "a holder missed its predecessor's write",
                            [writer, hold])
        if hold.wrote and hold.status == 0 and not hold.lost and not hold.stderr \
                and not is_struck(hold, losses) and (not writer or hold.wrote > writer.wrote):
            writer = hold


def check_lock(holds, steps):
    ran = sorted((hold for hold in holds if hold.last is not None), key=lambda h: h.first)
    crashes = [step for step in steps if step.action in ("kill", "wipe")]
    old_hosts = {host for step in steps if step.action == "configure"
                 and step.arguments[1] == "old" for host in step.arguments[0]}
    # 0.7 acknowledges a write before its flush.
    losses = [Event(step, arguments=[[host for host in step.arguments[0]
                                      if step.action == "wipe" or host in old_hosts]])
              for step in crashes]
    violations = list(check_status(holds))
    for slot in group_by("slot", ran).values():
        violations += check_overlap(slot)
        violations += check_tokens(slot)
        violations += check_handover(slot, crashes, losses)
    return violations
