# SPDX-License-Identifier: MIT
"""The check that no healthy host lists a member that receives nothing."""

import unittest

from check import check
from check_listings import check_listings, summarize_listings
from history import Event


def step(time, action, *arguments):
    return Event(type="step", begin=time, end=time, action=action, arguments=list(arguments))


def listing(time, host="n1", nodes=("n1", "n2")):
    return Event(type="listing", begin=time, end=time + 0.1, host=host, nodes=nodes)


def stall(begin, end):
    return Event(type="stall", begin=begin, end=end, host="n2")


def history(*events, silent=range(11, 61), kind="auto"):
    """n1 receives a packet in every second up to 100, and n2 in those that are not `silent`."""
    samples = [Event(type="received", begin=time, end=time + 0.01,
                     packets={"n1": time, "n2": len(set(range(time + 1)) - set(silent))})
               for time in range(100)]
    return [step(0, "configure", ["n1"], kind), step(0, "cluster", ["n1", "n2"]), listing(1),
            *samples, *events, step(100, "heal")]


def count(*events, **options):
    return len(list(check_listings(history(*events, **options))))


class Listings(unittest.TestCase):
    def test_a_member_is_not_listed_from_20_s_of_silence_until_its_end(self):
        self.assertEqual([0, 1, 1, 0], [count(listing(time)) for time in (29.9, 30.1, 59.8, 60)])
        self.assertEqual(0, count(listing(40, nodes=["n1"])))

    def test_one_packet_ends_the_silence(self):
        silent = set(range(11, 61)) - {25}
        self.assertEqual([0, 1], [count(listing(time), silent=silent) for time in (44, 46)])

    def test_a_daemon_that_does_not_run_receives_nothing(self):
        for fault in step(10, "pause", ["n2"]), step(10, "kill", ["n2"]), stall(10, 40):
            self.assertEqual(1, count(fault, listing(31), silent=[]))
        self.assertEqual(0, count(stall(10, 25), stall(25.2, 40), listing(31), silent=[]))

    def test_silences_of_different_causes_add_up(self):
        self.assertEqual(1, count(stall(19, 40), listing(31), silent=range(11, 21)))

    def test_only_other_healthy_hosts_are_judged(self):
        self.assertEqual(0, count(listing(40, host="n2")))
        self.assertEqual(1, count(listing(40), kind="old"))
        self.assertEqual(0, count(step(5, "loss", ["n1"], 50), listing(40)))
        self.assertEqual(1, count(step(5, "impair", ["n2"], "deaf"), listing(40)))

    def test_a_host_is_healthy_20_s_after_its_own_fault(self):
        paused = [step(5, "pause", ["n1"]), step(30, "resume", ["n1"])]
        self.assertEqual([0, 1], [count(*paused, listing(time)) for time in (49, 51)])

    def test_the_report_has_the_violation_and_the_extent_of_the_check(self):
        events = history(listing(20), listing(40), listing(41, nodes=[]))
        self.assertIn("deaf-instance", [violation.kind for violation in check(events)])
        self.assertEqual("silences: 1; checked 2 of 4 listings", summarize_listings(events))

    def test_a_member_that_was_never_listed_does_not_count_as_checked(self):
        events = [event for event in history() if event.type != "listing"]
        self.assertEqual("silences: 0; checked 0 of 1 listings",
                         summarize_listings([*events, listing(40, nodes=["n1"])]))
