# SPDX-License-Identifier: MIT
"""The register checker, on written histories and on those of a simulated protocol."""

import itertools
import random
import unittest

from check_registers import check_counter, check_register
from history import Event


def op(name, begin, end, value=None, version=None, outcome="ok", **fields):
    return Event(op=name, begin=begin, end=end, value=value, version=version, outcome=outcome,
                 **fields)


def kinds(*ops):
    return {violation.kind for violation in check_register(ops)}


A = op("set", 0, 1, "a", "1")


class Writes(unittest.TestCase):
    def test_a_chain_of_writes_passes(self):
        self.assertFalse(kinds(
            op("set", 0, 1, "a", "1", if_absent=True), op("set", 2, 3, "b", "2", if_version="1"),
            op("delete", 4, 5, version="3"), op("set", 6, 7, "c", "4", if_absent=True)))

    def test_two_writes_on_one_version_fail(self):
        self.assertEqual({"lost-update"}, kinds(A, op("set", 2, 3, "b", "2", if_version="1"),
                                                op("set", 2, 3, "c", "3", if_version="1")))

    def test_only_concurrent_writes_have_any_order(self):
        self.assertFalse(kinds(op("set", 0, 3, "a", "2"), op("set", 2, 4, "b", "1")))
        self.assertEqual({"write-order"},
                         kinds(op("set", 0, 1, "a", "2"), op("set", 2, 4, "b", "1")))

    def test_versions_are_unique_and_above_the_condition(self):
        self.assertEqual({"write-order"}, kinds(A, op("set", 0, 1, "b", "1")))
        self.assertEqual({"write-order"}, kinds(A, op("set", 0, 1, "b", "0", if_version="1")))

    def test_an_unknown_write_counts_once_another_builds_on_it(self):
        ops = [A, op("set", 2, 3, "b", outcome="unknown", if_version="1"),
               op("peek", 3, 4, "b", "2"), op("set", 2, 5, "c", "3", if_version="1")]
        self.assertFalse(kinds(*ops))
        self.assertEqual({"lost-update"}, kinds(*ops, op("set", 6, 7, "d", "4", if_version="2")))

    def test_an_unknown_write_does_not_undo_later_writes(self):
        late = op("peek", 8, 9, "b", "9")
        self.assertEqual({"write-order"}, kinds(
            A, op("set", 2, 3, "b", outcome="unknown"), op("set", 4, 5, "c", "2"), late))
        self.assertEqual({"lost-update"}, kinds(
            A, op("set", 2, 5, "b", outcome="unknown", if_version="1"),
            op("set", 4, 5, "c", "2"), late))

    def test_a_write_may_be_repeated_but_not_around_another(self):
        ops = [op("set", 0, 9, "a", "3"), op("peek", 1, 2, "a", "1")]
        self.assertFalse(kinds(*ops))
        self.assertEqual({"lost-update"}, kinds(*ops, op("set", 3, 4, "b", "2", if_version="1")))

    def test_each_create_needs_its_own_delete(self):
        delete = op("delete", 2, 9, outcome="unknown")
        first, second = (op("set", n, n + 1, f"v{n}", str(n), if_absent=True) for n in (4, 6))
        self.assertEqual({"lost-update"}, kinds(A, first))
        self.assertFalse(kinds(A, delete, first))
        self.assertEqual({"lost-update"}, kinds(A, delete, first, second))

    def test_a_key_is_deleted_once(self):
        self.assertEqual({"lost-update"}, kinds(A, op("delete", 2, 3, version="2"),
                                                op("delete", 2, 3, version="3")))

    def test_a_failed_write_is_never_seen(self):
        for outcome in "failed", "conflict":
            self.assertEqual({"failed-write-visible"}, kinds(
                A, op("set", 2, 3, "b", outcome=outcome, if_absent=True),
                op("peek", 4, 5, "b", "2")))

    def test_a_value_is_not_seen_before_its_write(self):
        self.assertEqual({"phantom-value"}, kinds(op("peek", 0, 1, "a", "1")))
        self.assertEqual({"phantom-value"},
                         kinds(op("peek", 0, 1, "a", "1"), op("set", 2, 3, "a", "1")))

    def test_the_counter_fits_its_increments(self):
        ops = [op("set", 0, 1, outcome=outcome)
               for outcome in ["ok", "ok", "unknown", "failed", "conflict"]]
        self.assertEqual([2, 3], [count for count in range(6) if not check_counter(ops, count)])


class Reads(unittest.TestCase):
    def test_only_a_quorum_read_must_see_acknowledged_writes(self):
        writes = [A, op("set", 2, 4, "b", "2")]
        self.assertEqual({"stale-read"}, kinds(*writes, op("read", 5, 6, "a", "1")))
        self.assertFalse(kinds(*writes, op("read", 3, 6, "a", "1"), op("peek", 5, 6, "a", "1")))

    def test_an_unacknowledged_write_may_come_and_go(self):
        self.assertFalse(kinds(A, op("set", 2, 3, "b", outcome="unknown"),
                               op("read", 4, 5, "b", "2"), op("read", 6, 7, "a", "1")))

    def test_absence_needs_a_delete_after_the_last_write(self):
        ops = [A, op("read", 6, 7, outcome="absent")]
        delete = op("delete", 2, 3, outcome="unknown")
        self.assertEqual({"stale-read"}, kinds(*ops))
        self.assertFalse(kinds(*ops, delete))
        self.assertEqual({"stale-read"}, kinds(*ops, delete, op("set", 4, 5, "b", "3")))

    def test_a_conflict_needs_another_write(self):
        ops = [A, op("set", 4, 5, "c", outcome="conflict", if_version="1")]
        self.assertEqual({"false-conflict"}, kinds(*ops))
        self.assertFalse(kinds(*ops, op("set", 2, 3, "b", outcome="unknown")))
        self.assertEqual({"false-conflict"},
                         kinds(op("set", 0, 1, "a", outcome="conflict", if_absent=True)))


class Simulation:
    """The write protocol on three voters, with lost messages and random interleaving.

    A record is (version, value), with the value None for a tombstone. `without` names a rule
    to leave out.
    """

    def __init__(self, seed, without=None):
        self.random = random.Random(seed)
        self.without = without
        self.records = [("", None)] * 3
        self.promises = [""] * 3
        self.serials = itertools.count(1)
        self.time = 0
        self.ops = []

    def majority(self, vote):
        count = 0
        for voter in self.random.sample(range(3), 3):
            yield
            count += self.random.random() < 0.75 and bool(vote(voter))
        return count >= 2

    def store(self, node, record):
        self.records[node] = max(self.records[node], record, key=lambda r: r[0])
        return True

    def promise(self, voter, ballot, base):
        if ballot <= self.promises[voter] \
                or (self.records[voter][0] > base and self.without != "base"):
            return False
        self.promises[voter] = ballot
        return True

    def confirm(self, voter, record):
        self.store(voter, record)
        return self.records[voter] == record \
            and (self.promises[voter] <= record[0] or self.without == "promise")

    def catch_up(self, node):
        if self.without == "read":
            return True
        return (yield from self.majority(lambda voter: self.store(node, self.records[voter])))

    def rejection(self, event, node):
        version, value = self.records[node]
        if event.op == "delete" and value is None:
            return "absent"
        if (event.if_absent and value) or event.if_version not in (None, version):
            return "conflict"

    def write(self, event, node):
        if self.rejection(event, node):
            has_quorum = yield from self.catch_up(node)
            return has_quorum and self.rejection(event, node) or "failed"
        outcome = "failed"
        for _ in range(2):
            base = self.records[node]
            record = (f"{next(self.serials):06}", event.value)
            if not (yield from self.majority(lambda v: self.promise(v, record[0], base[0]))) \
                    or self.records[node] != base:
                break
            self.store(node, record)
            outcome = "unknown"
            if (yield from self.majority(lambda voter: self.confirm(voter, record))):
                event["version"] = record[0]
                return "ok"
            if self.records[node] != record:
                break
        return outcome

    def read(self, event, node):
        if event.op == "read" and not (yield from self.catch_up(node)):
            return "failed"
        if self.records[node][1] is None:
            return "absent"
        event["version"], event["value"] = self.records[node]
        return "ok"

    def perform(self, steps, node, **fields):
        event = Event(begin=self.time, **fields)
        event["outcome"] = yield from steps(event, node)
        event["end"] = self.time
        self.ops.append(event)
        yield
        return event

    def client(self, node):
        for _ in range(25):
            seen = yield from self.perform(self.read, node,
                                           op=self.random.choice(["read", "peek"]))
            fields = {"op": "delete"}
            if self.random.random() < 0.7:
                fields = {"op": "set", "value": f"v{next(self.serials)}"}
            if self.random.random() < 0.7:
                fields.update(if_version=seen.version,
                              if_absent=not seen.version and fields["op"] == "set")
            yield from self.perform(self.write, node, **fields)
            for _ in range(self.random.randrange(15)):
                yield

    def run(self):
        clients = [self.client(node) for node in range(3)]
        while clients:
            self.time += 1
            client = self.random.choice(clients)
            if next(client, "done") == "done":
                clients.remove(client)
        return self.ops


class SimulatedHistories(unittest.TestCase):
    def found(self, without):
        return set().union(*(kinds(*Simulation(seed, without).run()) for seed in range(60)))

    def test_the_correct_protocol_passes(self):
        self.assertEqual(set(), self.found(None))

    def test_promises_that_ignore_the_base_fail(self):
        self.assertIn("lost-update", self.found("base"))

    def test_confirmations_that_ignore_promises_fail(self):
        self.assertIn("lost-update", self.found("promise"))

    def test_local_reads_fail(self):
        self.assertIn("stale-read", self.found("read"))
