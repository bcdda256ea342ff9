# SPDX-License-Identifier: MIT
"""The lock checker."""

import unittest

from check_locks import check_lock
from history import Event


def hold(first, last, **fields):
    return Event({"key": "k", "host": "n1", "limit": 1, "slot": 1, "begin": first - 0.5,
                  "first": first, "last": last, "end": last + 0.5, "token": str(first),
                  "status": 0, **fields})


def kinds(*holds, steps=()):
    return {violation.kind for violation in check_lock(holds, steps)}


class Locks(unittest.TestCase):
    def test_programs_must_not_overlap(self):
        self.assertFalse(kinds(hold(3, 4), hold(1, 2)))
        self.assertEqual({"lock-overlap"}, kinds(hold(1, 9, lost=True, status=5), hold(3, 4)))

    def test_a_semaphore_admits_its_limit(self):
        holds = [hold(1, 9, limit=2, slot=2, token="99"), hold(2, 4, limit=2), hold(5, 7, limit=2)]
        self.assertFalse(kinds(*holds))
        for slot in 1, 2, 3:
            self.assertEqual({"lock-overlap"},
                             kinds(*holds, hold(6, 8, limit=2, slot=slot, token="100")))

    def test_tokens_increase_as_numbers(self):
        self.assertFalse(kinds(hold(1, 2, token="9"), hold(3, 4, token="10")))
        for token in "9", "8":
            self.assertEqual({"lock-token"}, kinds(hold(1, 2, token="9"), hold(3, 4, token=token)))

    def test_tokens_are_positive_64_bit_integers(self):
        for token in None, "0x1", "-1", str(2**63):
            self.assertEqual({"lock-token"}, kinds(hold(1, 2, token=token)))

    def test_exit_status_0_means_held_to_the_end(self):
        self.assertEqual({"lock-status"}, kinds(hold(1, 2, lost=True)))
        self.assertEqual({"lock-status"}, kinds(Event(status=0)))
        self.assertFalse(kinds(hold(1, 2, lost=True, status=5), Event(status=4)))

    def test_the_command_must_not_crash(self):
        self.assertEqual({"crash"}, kinds(hold(1, 2, lost=True, status=-6)))
        self.assertEqual({"crash"}, kinds(Event(status=2, stderr="unknown option")))


class Handover(unittest.TestCase):
    stale = hold(5, 6, host="n2", saw="1")

    def test_later_holders_see_the_write(self):
        writer = hold(1, 2, wrote="2")
        self.assertFalse(kinds(writer, hold(3, 4, saw="2"), hold(5, 6, saw="3")))
        self.assertEqual({"handover"}, kinds(writer, hold(3, 4, saw="")))
        self.assertEqual({"handover"}, kinds(writer, hold(3, 4, saw="2"), self.stale))

    def test_only_a_clean_release_counts(self):
        self.assertFalse(kinds(hold(1, 2, wrote="2", status=5), self.stale))
        self.assertFalse(kinds(hold(1, 2, wrote="2", stderr="release timed out"), self.stale))

    def test_only_a_crash_under_a_holder_excuses_it(self):
        for action, host, time, wanted in [
                ("wipe", "n1", 2, set()), ("kill", "n2", 5, set()), ("kill", "n1", 2, {"handover"}),
                ("kill", "n1", 3, {"handover"}), ("kill", "n3", 2, {"handover"}),
                ("stop", "n1", 2, {"handover"})]:
            step = Event(action=action, arguments=[[host]], begin=time, end=time)
            self.assertEqual(wanted, kinds(hold(1, 2, wrote="2"), self.stale, steps=[step]))

    def test_the_last_release_can_lose_a_write_in_a_crash(self):
        steps = [Event(action="configure", arguments=[["n1"], "old"]),
                 Event(action="kill", arguments=[["n1"]], begin=2, end=2)]
        self.assertFalse(kinds(hold(1, 2, wrote="2"), self.stale, steps=steps))
