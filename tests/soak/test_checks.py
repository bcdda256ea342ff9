# SPDX-License-Identifier: MIT
"""Each check accepts a good observation, and rejects a bad one."""

import unittest

import checks

MB = 10**6


def status(problem=False, alive=7, suspect=0):
    reason = {"reason": "no-quorum", "message": "voters must return", "problem": problem}
    return {"verdict": {"ok": not problem, "reasons": [reason]},
            "members": {"alive": alive, "suspect": suspect, "left": 1000}}


class Writes(unittest.TestCase):
    def test_a_missing_or_older_value_is_lost(self):
        self.assertTrue(checks.lost_writes({"k": 0}, {}))
        self.assertTrue(checks.lost_writes({"k": 10}, {"k": "9"}))

    def test_a_later_write_may_have_replaced_it(self):
        self.assertFalse(checks.lost_writes({"a": 9, "b": 9}, {"a": "9", "b": "10"}))

    def test_the_ledger_keeps_the_last_acknowledged_write_of_each_key(self):
        ledger = checks.Ledger(key_count=2)
        for _ in range(3):
            ledger.acknowledge(*ledger.next_write())
        ledger.next_write()
        self.assertEqual({"durable/0": 2, "durable/1": 1}, ledger.acknowledged)


class Lock(unittest.TestCase):
    def test_the_holder_keeps_running(self):
        self.assertFalse(checks.lost_lock(None, 5))
        self.assertTrue(checks.lost_lock(0, 5))

    def test_a_contender_is_told_that_it_is_held(self):
        self.assertTrue(checks.lost_lock(None, 0))
        self.assertTrue(checks.lost_lock(None, 4))


class Service(unittest.TestCase):
    def test_every_serving_host_is_listed(self):
        self.assertFalse(checks.delisted({"n1"}, {"n1", "n2"}))
        self.assertTrue(checks.delisted({"n1", "n3"}, {"n1", "n2"}))

    def test_an_empty_listing_between_two_others_is_seen(self):
        row = "web\t192.0.2.1:80\tn1\t\n"
        self.assertEqual([{"n1"}, set(), {"n1"}],
                         list(checks.listings([row, "\n", "\n", row, "\n", row])))


class Status(unittest.TestCase):
    def test_a_problem_fails_but_a_note_does_not(self):
        self.assertFalse(checks.bad_status(status(), 7))
        self.assertEqual(["no-quorum: voters must return"], checks.bad_status(status(True), 7))

    def test_exactly_the_hosts_in_service_are_live(self):
        self.assertFalse(checks.bad_status(status(alive=6, suspect=1), 7))
        self.assertTrue(checks.bad_status(status(alive=1), 7))
        self.assertTrue(checks.bad_status(status(alive=8), 7))


class Levelling(unittest.TestCase):
    def test_steady_growth_fails(self):
        self.assertTrue(checks.memory_growth([(60 + n / 5) * MB for n in range(90)]))
        self.assertTrue(checks.state_growth([(40 + n / 3) * MB for n in range(90)]))

    def test_memory_may_grow_at_first_and_have_peaks(self):
        self.assertFalse(checks.memory_growth([min(n, 40) * MB for n in range(89)] + [99 * MB]))

    def test_files_may_grow_between_compactions(self):
        self.assertFalse(checks.state_growth([(40 + n % 80 / 4) * MB for n in range(90)]))

    def test_the_history_stops_at_its_limit(self):
        self.assertFalse(checks.history_growth([0, 30 * MB, 67 * MB]))
        self.assertTrue(checks.history_growth([60 * MB, 75 * MB, 50 * MB]))
