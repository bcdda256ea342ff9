# SPDX-License-Identifier: MIT
"""Checks the quorum writes and reads of one key.

Values are unique, and versions give the order in which writes take effect. So there is only
one candidate for a linearization, and no search: the effective writes, sorted by version.
A write is effective if it was acknowledged, or if an effective write was conditional on it.

An unacknowledged write may be visible to reads and conflicts, and then never take effect.
It may have several versions, because the daemon can write it again to get it confirmed.
"""

import math
from bisect import bisect_left, bisect_right
from itertools import accumulate

from history import Violation


class Latest:
    """Finds the highest of some (version, write) pairs whose write ended before a time."""

    def __init__(self, pairs):
        pairs = sorted(pairs, key=lambda pair: pair[1].end)
        self.ends = [write.end for _, write in pairs]
        self.highest = [("", None), *accumulate(
            pairs, lambda best, pair: pair if pair[0] > best[0] else best)]

    def before(self, time):
        return self.highest[bisect_left(self.ends, time)]


class Register:
    def __init__(self, ops):
        self.ops = ops
        # The writes that may have written something.
        self.writes = sorted((op for op in ops if op.op in ("set", "delete")
                              and op.outcome in ("ok", "unknown")), key=lambda op: op.begin)
        self.begins = [write.begin for write in self.writes]
        self.longest = max((write.end - write.begin for write in self.writes), default=0)
        self.acknowledged = [(w.version, w) for w in self.writes if w.outcome == "ok"]
        self.latest_acknowledged = Latest(self.acknowledged)
        # The write of each version that was acknowledged or read; check_values() fills it.
        self.writers = {}

    def check(self):
        yield from self.check_values()
        yield from self.check_real_time()
        effective = self.effective_versions()
        yield from self.check_conditions(effective)
        yield from self.check_existence(effective)
        yield from self.check_reads()

    def check_values(self):
        """Each value that was read comes from a write that has begun and has not failed."""
        sets = {op.value: op for op in self.ops if op.op == "set"}
        for op in self.ops:
            if op.outcome != "ok":
                continue
            write = op if op.op in ("set", "delete") else sets.get(op.value)
            if write is None or write.begin > op.end:
                yield Violation("phantom-value", "a value was read before any write of it", [op])
            elif write.outcome not in ("ok", "unknown"):
                yield Violation("failed-write-visible", "the value of a failed write was read",
                                [write, op])
            elif self.writers.setdefault(op.version, write) is not write:
                yield Violation("write-order", "two writes have the same version",
                                [self.writers[op.version], write])

    def check_real_time(self):
        """A write that begins after another has ended gets a higher version.

        One of the two must be acknowledged. So a timed-out write cannot undo a later one.
        """
        latest_known = Latest(self.writers.items())
        for version, write in self.writers.items():
            latest = latest_known if write.outcome == "ok" else self.latest_acknowledged
            earlier_version, earlier = latest.before(write.begin)
            if earlier_version > version:
                yield Violation("write-order", f"{earlier_version} overrides the later write "
                                f"{version}", [earlier, write])

    def effective_versions(self):
        effective = set()
        for version, _ in self.acknowledged:
            while version in self.writers and version not in effective:
                effective.add(version)
                version = self.writers[version].if_version
        return sorted(effective)

    def check_conditions(self, effective):
        """No effective write lies between another and the version that it was based on.

        A write that was only read must not skip an acknowledged write either.
        """
        acknowledged = sorted(version for version, _ in self.acknowledged)
        is_effective = set(effective)
        first_versions = {id(self.writers[v]): v for v in reversed(effective)}
        for version, write in self.writers.items():
            if write.if_version and write.if_version >= version:
                yield Violation("write-order", f"{version} is not above its condition", [write])
            base = write.if_version or first_versions.get(id(write), version)
            rivals = effective if version in is_effective else acknowledged
            for index in range(bisect_right(rivals, base), bisect_left(rivals, version)):
                if self.writers[rivals[index]] is not write:
                    yield Violation("lost-update", f"{version} is based on {base}, and "
                                    f"overwrites {rivals[index]}",
                                    [self.writers[rivals[index]], write])
                    break

    def check_existence(self, effective):
        """A create follows a delete, and a delete follows a set.

        An unacknowledged write can fill the gap, but only one gap.
        """
        order = [self.writers[version] for version in effective]
        used = {id(write) for write in order}
        spare = [write for write in self.writes if id(write) not in used]
        for index, write in enumerate(order):
            previous = order[index - 1] if index > 0 else None
            needed = "delete" if write.if_absent else "set" if write.op == "delete" else None
            if previous is write or write.if_version \
                    or needed in (None, previous.op if previous else "delete"):
                continue
            low = effective[index - 1] if previous else ""
            fillers = [w for w in spare if w.op == needed and w.begin < write.end
                       and (not previous or w.end > previous.begin)
                       and (not w.if_version or low <= w.if_version < effective[index])]
            if fillers:
                spare.remove(min(fillers, key=lambda w: (not w.if_version, w.end)))
            else:
                yield Violation("lost-update", f"{effective[index]} needs a {needed} before it",
                                [previous, write] if previous else [write])

    def visible_writes(self, op, floor):
        """The writes that are not older than `floor`, and have begun before the op ends."""
        since = floor.begin if floor else -math.inf
        window = self.writes[bisect_left(self.begins, since - self.longest):
                             bisect_right(self.begins, op.end)]
        return [write for write in window if not floor
                or (write.version >= floor.version if write.version else write.end > since)]

    def check_reads(self):
        """Reads and rejected conditions see every write acknowledged before they began."""
        for op in self.ops:
            if op.op == "peek":
                continue
            floor_version, floor = self.latest_acknowledged.before(op.begin)
            evidence = [floor, op] if floor else [op]
            if op.op == "read" and op.outcome == "ok" and op.version < floor_version:
                yield Violation("stale-read", "a read missed an acknowledged write", evidence)
            elif op.outcome == "absent" and floor and not any(
                    write.op == "delete" for write in self.visible_writes(op, floor)):
                yield Violation("stale-read", "an acknowledged key was not found", evidence)
            elif op.outcome == "conflict" and not self.can_conflict(op, floor):
                yield Violation("false-conflict", "a true condition was rejected", evidence)

    def can_conflict(self, op, floor):
        visible = self.visible_writes(op, floor)
        if op.if_absent:
            return any(write.op == "set" for write in visible)
        return bool(op.if_version) and (
            not floor or any(write.version != op.if_version for write in visible))


def check_register(ops):
    return list(Register(ops).check())


def check_counter(ops, count):
    """The final count includes all acknowledged increments, and any of the unknown ones."""
    outcomes = [op.outcome for op in ops if op.op == "set"]
    acknowledged, unknown = outcomes.count("ok"), outcomes.count("unknown")
    if acknowledged <= count <= acknowledged + unknown:
        return []
    return [Violation("counter", f"the counter is {count} after {acknowledged} acknowledged "
                      f"and {unknown} unknown increments", [])]
