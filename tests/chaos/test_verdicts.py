# SPDX-License-Identifier: MIT
"""The check that a host does not report ok while its writes or locks time out."""

import unittest

from check import check
from check_verdicts import check_verdicts, summarize_verdicts
from history import Event


def step(time, action, *arguments):
    return Event(type="step", begin=time, end=time, action=action, arguments=list(arguments))


def write(begin, end, error="unsettled", host="n1", key="canary/key/n1", wait="majority"):
    return Event(type="op", op="set", begin=begin, end=end, host=host, key=key, wait=wait,
                 error=error, outcome="failed" if error else "ok", version=None if error else "1")


def lock(begin, end, status=4, key="canary/lock/n1/1", **fields):
    return Event(type="hold", begin=begin, end=end, host="n1", key=key, status=status, **fields)


def status(time, ok=True, host="n1", seconds=0.01):
    return Event(type="status", begin=time, end=time + seconds, host=host, ok=ok)


def history(*events, kind="auto"):
    return [step(0, "configure", ["n1"], kind), step(0, "cluster", ["n1", "n2"]), *events,
            step(100, "heal")]


def count(*events, **options):
    return len(list(check_verdicts(history(*events, **options))))


WRITES = [write(10, 15), write(15.2, 20.2, "unknown")]
LOCKS = [lock(10, 15), lock(15.2, 20.2)]


class Verdicts(unittest.TestCase):
    def test_a_host_is_not_ok_after_ten_seconds_of_timeouts(self):
        for attempts in WRITES, LOCKS:
            self.assertEqual(1, count(*attempts, status(20.3)))
            self.assertEqual(0, count(*attempts, status(20.3, ok=False)))
            self.assertEqual(0, count(*attempts, status(20.3, host="n2")))

    def test_a_shorter_or_interrupted_series_is_no_outage(self):
        self.assertEqual(0, count(write(10.5, 15), WRITES[1], status(20.3)))
        self.assertEqual(0, count(write(7, 12), WRITES[1], status(20.3)))
        self.assertEqual(0, count(WRITES[0], LOCKS[1], status(20.3)))

    def test_a_late_status_counts_only_if_the_next_attempt_times_out(self):
        for late in status(21), status(20.3, seconds=1), status(20.1):
            self.assertEqual(0, count(*WRITES, late))
            self.assertEqual(1, count(*WRITES, late, write(20.4, 25.4), write(25.6, 30.6)))

    def test_any_response_to_the_same_kind_of_attempt_ends_the_outage(self):
        for other in write(12, 13, None, key="k"), write(20, 21, "conflict", key="k"):
            self.assertEqual(0, count(*WRITES, other, status(20.3)))
            self.assertEqual(1, count(*LOCKS, other, status(20.3)))
        for other in lock(12, 13, 0, "mutex", first=12.5), lock(12, 14, 5, "mutex"):
            self.assertEqual(0, count(*LOCKS, other, status(20.3)))
            self.assertEqual(1, count(*WRITES, other, status(20.3)))

    def test_other_successes_do_not_end_it(self):
        self.assertEqual(1, count(*WRITES, write(9, 9.5, None), write(12, 13, None, host="n2"),
                                  write(12, 13, None, wait=None), status(20.3)))
        self.assertEqual(1, count(*LOCKS, lock(5, 18, 0, "mutex", first=6), status(20.3)))

    def test_the_delete_of_an_absent_key_does_not_end_it(self):
        self.assertEqual(1, count(*WRITES, write(12, 13, "not_found", key="k"), status(20.3)))

    def test_attempts_with_rivals_neither_prove_nor_end_it(self):
        contended = [lock(10, 15, key="mutex"), lock(15.2, 20.2, key="mutex")]
        self.assertEqual(0, count(*contended, status(20.3)))
        self.assertEqual(1, count(*contended, *LOCKS, status(20.3)))

    def test_a_bad_host_and_one_of_the_last_release_are_judged(self):
        self.assertEqual(1, count(step(1, "impair", ["n1"], "deaf"), *WRITES, status(20.3)))
        self.assertEqual(1, count(*WRITES, status(20.3), kind="old"))

    def test_the_report_has_the_violation_and_the_extent_of_the_check(self):
        events = history(write(1, 2, None), *WRITES, status(5), status(20.3))
        self.assertIn("false-ok", [violation.kind for violation in check(events)])
        self.assertEqual("outages: 1 of writes, 0 of locks; checked 1 statuses; "
                         "2 of 3 attempts timed out", summarize_verdicts(events))
