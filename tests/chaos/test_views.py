# SPDX-License-Identifier: MIT
"""The checker of what hosts see of each other."""

import unittest

import schedule
from check_views import ITEMS, check_views
from history import Event

HOSTS = ["n1", "n2", "n3", "n4"]


def view(time, host, subject, is_visible, items=ITEMS):
    return [Event(type="view", end=time, host=host, subject=subject, item=item, visible=is_visible)
            for item in items]


def watch(time, host, subjects):
    return [Event(type="watch", end=time, host=host, open=False),
            *(event for subject in subjects for event in view(time, host, subject, True)),
            Event(type="watch", end=time, host=host, open=True)]


def flicker(time, items=("member",)):
    """n1 loses n2 for a moment."""
    return view(time, "n1", "n2", False, items) + view(time + 0.01, "n1", "n2", True, items)


def kinds(steps, *observations, host="n1"):
    """The violations in the host's view of n2. All see all at 0, and the steps begin at 10."""
    events = []
    time = 0
    text = f"cluster {','.join(HOSTS)}; sleep 10; {steps}".replace(";", "\n")
    for action, arguments in schedule.parse(text).steps:
        begin, time = time, time + (arguments[0] if action == "sleep" else 0.001)
        events.append(Event(type="step", begin=begin, end=time, action=action, arguments=arguments))
    for group in *(watch(0, name, HOSTS) for name in HOSTS), *observations:
        events += group
    return {violation.kind for violation in check_views(sorted(events, key=lambda e: e.end))
            if violation.text.startswith(host) and " n2 " in violation.text}


class HealthyPairs(unittest.TestCase):
    def test_nothing_may_vanish(self):
        self.assertFalse(kinds("sleep 30"))
        self.assertEqual({"false-death"}, kinds("", flicker(5)))
        for item in "fact", "ephemeral":
            self.assertEqual({"hidden-key"}, kinds("", flicker(5, [item])))

    def test_faults_of_others_are_no_excuse(self):
        for fault in ("partition n1,n2 n3,n4", "partition n2 n3", "one-way n1,n2 n3,n4",
                      "loss n3 60", "kill n3", "pause n3", "clock n2 60"):
            for time in 9, 11, 15.1:
                self.assertEqual({"false-death"},
                                 kinds(f"{fault}; sleep 5; heal; sleep 5", flicker(time)))

    def test_their_own_faults_are_until_the_grace_time_ends(self):
        for fault, end in [("partition n2 n1", "heal"), ("one-way n1 n2", "heal"),
                           ("one-way n2 n1", "heal"), ("loss n1 5", "heal"),
                           ("drop-large n2", "heal"), ("pause n1", "resume n1"),
                           ("stop n2", "start n2"), ("reload n2", "settle; wipe n2")]:
            steps = f"{fault}; sleep 5; {end}; sleep 5"
            self.assertFalse(kinds(steps, flicker(11), flicker(17.9)))
            self.assertEqual({"false-death"}, kinds(steps, flicker(18.1)))

    def test_a_host_must_return(self):
        steps, lost = "pause n2; sleep 5; resume n2; sleep 20", view(12, "n1", "n2", False)
        self.assertFalse(kinds(steps, lost, view(29, "n1", "n2", True)))
        self.assertEqual({"late-return"}, kinds(steps, lost, view(31, "n1", "n2", True)))

    def test_a_new_watch_begins_empty(self):
        self.assertEqual({"late-return"}, kinds("reload n1; sleep 20", watch(10.1, "n1", [])))

    def test_the_last_release_is_no_excuse(self):
        steps = "configure n5 old; sleep 5; join n5; sleep 5"
        self.assertEqual({"false-death"}, kinds(steps, flicker(16)))

    def test_the_final_shutdown_is_not_checked(self):
        self.assertFalse(kinds("", flicker(11)))
        self.assertEqual({"false-death"}, kinds("", flicker(11), [Event(type="recovered", end=12)]))


class Deaths(unittest.TestCase):
    def test_a_death_shows_in_time(self):
        for fault in "kill n2", "stop n2", "pause n2", "partition n1,n3 n2,n4":
            steps = f"{fault}; sleep 20"
            self.assertFalse(kinds(steps, view(24, "n1", "n2", False)))
            for late in (view(26, "n1", "n2", False), view(12, "n1", "n2", False, ["member"]),
                         flicker(27, ITEMS) + view(12, "n1", "n2", False)):
                self.assertEqual({"late-death"}, kinds(steps, late))

    def test_a_bridge_keeps_a_host_alive(self):
        self.assertFalse(kinds("partition n1,n3 n2; sleep 20"))
        self.assertEqual({"late-death"}, kinds("partition n1,n3 n2; kill n4; sleep 20"))

    def test_a_faulty_host_may_be_late(self):
        for fault in "pause n1", "loss n1 60":
            self.assertFalse(kinds(f"kill n2; {fault}; sleep 20"))

    def test_a_starting_host_knows_what_all_others_know(self):
        known = [view(12, host, "n2", False) for host in ("n3", "n4")]
        for action, host in ("start", "n1"), ("join", "n5"):
            steps = f"kill n1,n2; sleep 5; {action} {host}; sleep 2"
            stale = watch(15.1, host, HOSTS)
            self.assertFalse(kinds(steps, *known, watch(15.1, host, ["n3", "n4"]), host=host))
            self.assertEqual({"stale-start"}, kinds(steps, *known, stale, host=host))
            self.assertFalse(kinds(steps, known[0], stale, host=host))
            self.assertEqual({"late-death"}, kinds(steps + "; sleep 14", stale, host=host))
