# SPDX-License-Identifier: MIT
"""The checks of progress and of the status while a host is half broken."""

import unittest

from check_half_broken import episodes
from history import Event

VOTERS = ["n1", "n2", "n3", "n4", "n5"]


def step(time, action, *arguments):
    return Event(type="step", begin=time, end=time, action=action, arguments=list(arguments))


def report(time, tolerated=1, voters=VOTERS, host="n2", epoch=1, lossy=()):
    """A negative `tolerated` stands for no quorum."""
    return Event(type="quorum", end=time, host=host, epoch=epoch, voters=voters,
                 available=tolerated >= 0, tolerated=max(tolerated, 0), lossy=lossy)


def failed_write(time, host="n2"):
    return Event(type="op", begin=time, end=time + 5, host=host, key="trial/key/shared",
                 outcome="failed")


def lock(time, host="n2", key="shared", status=4, **fields):
    return Event(type="hold", begin=time, end=time + 5, host=host, key=f"trial/lock/{key}",
                 status=status, **fields)


def judge(*events, fault="deaf", level=None, killed=(), **kinds):
    """n1 is impaired from 1 to 100 s, n6 is a spare, and the killed hosts die at 2 s.

    Returns the kinds of the violations, and the excuses.
    """
    episode, = episodes([
        *(step(0, "configure", hosts, kind) for kind, hosts in kinds.items()),
        step(0, "cluster", [*VOTERS, "n6"]), step(1, "impair", ["n1"], fault, level), report(1),
        *(step(2, "kill", [host]) for host in killed), *events, step(100, "repair", ["n1"])])
    return [violation.kind for violation in episode.violations] + list(episode.excused)


class Progress(unittest.TestCase):
    def test_a_healthy_host_must_write_and_lock(self):
        self.assertEqual(["stalled-write"], judge(failed_write(5), killed=["n3"]))
        self.assertEqual(["stalled-lock"], judge(lock(5)))
        self.assertEqual([], judge(lock(5, status=0)))

    def test_other_hosts_and_times_are_not_judged(self):
        self.assertEqual([], judge(failed_write(5, "n1"), failed_write(1, "n3"), failed_write(97),
                                   killed=["n3"]))

    def test_a_majority_of_the_current_list_must_be_healthy(self):
        replaced = report(4, voters=["n1", "n2", "n6", "n4", "n5"], epoch=2)
        self.assertEqual(["writes without a healthy majority"],
                         judge(replaced, failed_write(3), killed=["n3", "n4"]))
        self.assertEqual(["stalled-write"], judge(replaced, failed_write(5), killed=["n3", "n4"]))

    def test_a_bad_holder_is_excused_for_its_lease(self):
        held = lock(5, "n1", first=6)
        self.assertEqual(["locks behind the bad holder"], judge(held, lock(25)))
        self.assertEqual(["stalled-lock"], judge(held, lock(27)))
        self.assertEqual(["stalled-lock"], judge(held, lock(8, key="n2")))
        self.assertEqual(["stalled-lock"], judge(lock(5, "n1", status=0, first=6), lock(11)))

    def test_a_holder_is_also_known_from_the_refusal(self):
        refused = lock(6, stderr="rumor: trial/lock/shared is held by n1 pid 7")
        self.assertEqual(["locks behind the bad holder"], judge(lock(5, "n1"), refused))

    def test_a_crashed_holder_is_excused(self):
        self.assertEqual(["locks behind a departed holder"],
                         judge(lock(1, "n3"), lock(10), killed=["n3"]))

    def test_a_bad_host_may_not_reserve_a_lock_that_it_does_not_get(self):
        self.assertEqual(["stalled-lock"], judge(lock(5, "n1"), lock(6)))

    def test_a_spare_replaces_an_absent_voter(self):
        self.assertEqual([], judge(report(21, 0), killed=["n3"]))
        self.assertEqual(["absent-voter"], judge(report(23, 0), killed=["n3"]))
        self.assertEqual([], judge(report(23, 0), killed=["n3"], never=["n6"]))


class Truth(unittest.TestCase):
    def test_the_margin_is_that_of_the_healthy_voters(self):
        self.assertEqual([], judge(report(12, 1)))
        for tolerated in -1, 0, 2:
            self.assertEqual(["false-status"], judge(report(12, tolerated)))

    def test_an_earlier_loss_may_lower_the_margin_for_a_minute(self):
        lossy = Event(type="lossy", end=1, hosts=["n3", "n4"])
        self.assertEqual(["statuses that discount an earlier loss"], judge(lossy, report(12, 0)))
        self.assertEqual(["false-status"], judge(lossy, report(12, -1)))
        self.assertEqual(["false-status"], judge(lossy, report(63, 0)))

    def test_a_minority_has_no_quorum(self):
        self.assertEqual([], judge(report(13, -1), killed=["n3", "n4"]))
        self.assertEqual(["false-status"], judge(report(13, 0), killed=["n3", "n4"]))

    def test_only_steady_reports_of_healthy_hosts_count(self):
        self.assertEqual([], judge(report(11.5, 2), report(15, 2, host="n1"), killed=["n3"]))

    def test_some_bad_voters_may_count(self):
        self.assertEqual([], judge(report(30, 2), fault="loss-in"))
        self.assertEqual(["false-status"], judge(report(32, 2), fault="loss-in"))
        self.assertEqual([], judge(report(50, 2), fault="no-tcp"))
        self.assertEqual(["false-status"], judge(report(50, 3), fault="no-tcp"))

    def test_a_lossy_voter_makes_a_quorum_only_if_it_is_marked(self):
        needed = {"fault": "loss-in", "killed": ["n3", "n4"], "never": ["n6"]}
        self.assertEqual([], judge(report(32, 0, lossy=["n1"]), **needed))
        self.assertEqual(["false-status"], judge(report(32, 0), **needed))
        self.assertEqual(["false-status"], judge(report(32, 2, lossy=["n1"]), fault="loss-in"))

    def test_a_worse_fault_is_judged_at_least_as_strictly(self):
        self.assertEqual(["false-status"], judge(report(32, 2), fault="loss-both", level=90))
        self.assertEqual(["false-status"], judge(report(12, 2), fault="loss-out", level=100))
        self.assertEqual(["false-status"], judge(report(12, 2), fault="no-udp"))

    def test_a_milder_fault_may_count_but_must_not_hinder_the_others(self):
        for fault in {"fault": "loss-in", "level": 79}, {"fault": "no-udp", "level": 99}:
            self.assertEqual([], judge(report(50, 2), report(51, 1), **fault))
            self.assertEqual(["false-status"], judge(report(50, 0), **fault))
            self.assertEqual(["stalled-write"], judge(failed_write(5), **fault))

    def test_a_host_of_the_last_release_has_no_excuse(self):
        self.assertEqual(["false-status"], judge(report(12, 2), old=["n1"]))
        self.assertEqual(["stalled-lock"], judge(lock(5, "n1"), lock(6), old=["n1"]))
        self.assertEqual(["absent-voter"],
                         judge(report(23, 0), killed=["n3"], old=["n2", "n4", "n5"]))
        self.assertEqual(["false-status"], judge(report(15, 2, host="n4"), old=["n4"]))
