# SPDX-License-Identifier: MIT
"""The verdict on a whole history, and the schedules."""

import itertools
import unittest

import schedule
from check import check
from generator import generate
from history import Event


def history(write_count=10, hold_count=1, final_counts=None):
    """Ten seconds in which a counter is incremented and a lock is held."""
    writes = [Event(type="op", op="set", key="counter", begin=n / 2, end=n / 2, outcome="ok",
                    value=f"{n}:x", version=f"{n:02}") for n in range(1, write_count + 1)]
    holds = [Event(type="hold", key="mutex", limit=1, slot=1, first=n, last=n, end=n,
                   token=str(n + 1), status=0) for n in range(hold_count)]
    reads = [{"outcome": "ok", "value": f"{n}:x"} for n in final_counts or [write_count] * 2]
    return [Event(type="step", action="cluster", end=0), *writes, *holds,
            Event(type="step", action="sleep", arguments=[10], end=10),
            Event(type="final", key="counter", reads=reads, end=11),
            Event(type="recovered", end=12)]


def kinds(events):
    return {violation.kind for violation in check(events)}


class Verdict(unittest.TestCase):
    def test_a_good_run_passes(self):
        self.assertEqual(set(), kinds(history()))

    def test_an_unfinished_run_fails(self):
        self.assertEqual({"progress"}, kinds(history()[:-1]))
        self.assertEqual({"progress"}, kinds([]))

    def test_a_run_with_few_successes_fails(self):
        failed_read = Event(type="op", op="read", key="counter", begin=1, end=2, outcome="failed")
        self.assertEqual({"progress"}, kinds(history(write_count=4)))
        self.assertEqual({"progress"}, kinds(history(hold_count=0)))
        self.assertEqual({"progress"}, kinds(history() + [failed_read]))

    def test_the_canaries_do_not_count_as_successes(self):
        canary = Event(type="hold", key="canary/lock/n1/1", limit=1, slot=1, first=1, last=1, end=1,
                       token="1", status=0)
        self.assertEqual({"progress"}, kinds(history(hold_count=0) + [canary]))

    def test_a_recorded_problem_fails(self):
        self.assertEqual({"crash"}, kinds(history() + [Event(type="problem", kind="crash", end=1)]))

    def test_the_final_values_are_checked(self):
        self.assertEqual({"divergence"}, kinds(history(final_counts=[10, 9])))
        self.assertEqual({"counter"}, kinds(history(final_counts=[9, 9])))

    def test_keys_and_locks_are_checked(self):
        phantom = Event(type="op", op="peek", key="k", begin=1, end=2, outcome="ok", value="v")
        lost = Event(type="hold", key="k", lost=True, status=0, end=1)
        self.assertEqual({"phantom-value", "lock-status"}, kinds(history() + [phantom, lost]))

    def test_conditions_and_tokens_are_checked(self):
        conflict = Event(type="op", op="set", key="k", begin=1, end=2, outcome="conflict",
                         if_absent=True)
        hold = Event(type="hold", key="k", limit=1, slot=1, first=1, last=1, end=1, status=0)
        self.assertEqual({"false-conflict", "lock-token"}, kinds(history() + [conflict, hold]))


class Schedules(unittest.TestCase):
    def test_a_seed_determines_the_schedule(self):
        self.assertEqual(str(generate(1, 60)), str(generate(1, 60)))
        self.assertNotEqual(str(generate(1, 60)), str(generate(2, 60)))

    def test_schedules_have_their_length_and_can_be_replayed(self):
        for seed in range(100):
            generated = generate(seed, 10 + seed)
            self.assertAlmostEqual(10 + seed, generated.duration(), delta=2)
            self.assertEqual(generated.steps, schedule.parse(str(generated)).steps)

    def test_a_long_schedule_has_every_action(self):
        self.assertEqual(set(schedule.ARGUMENT_TYPES),
                         {step.action for seed in (1, 2) for step in generate(seed, 600).steps})

    def test_one_host_several_and_half_are_cut_off_briefly_and_for_long(self):
        found = set()
        for seed in range(0, 80, 2):
            steps = generate(seed, 300).steps
            for cut, sleep, heal in zip(steps, steps[1:], steps[2:]):
                if (cut.action, sleep.action, heal.action) == ("partition", "sleep", "heal"):
                    few, others = map(len, cut.arguments)
                    size = "one" if few == 1 else "half" if others - few < 2 else "several"
                    if 1 <= sleep.arguments[0] <= 4 or sleep.arguments[0] >= 10:
                        found.add((size, sleep.arguments[0] >= 10))
        self.assertEqual(6, len(found), found)

    def test_every_rank_gets_every_impairment(self):
        drawn = {step.arguments for seed in range(20)
                 for step in generate(seed, 1200, "half-broken-host").steps
                 if step.action == "impair"}
        self.assertEqual(set(itertools.product(range(1, 8), schedule.IMPAIRMENTS)), drawn)

    def test_every_level_is_drawn_from_mild_to_total(self):
        drawn = [step.arguments[1:] for seed in range(40)
                 for step in generate(seed, 1200, "degraded-host").steps if step.action == "impair"]
        for impairment, (mildest, worst, _) in schedule.LEVELS.items():
            shares = {(fault[1] - mildest) / (worst - mildest)
                      for fault in drawn if fault[0] == impairment}
            self.assertEqual({0, 1, 2, 3, 4}, {int(4 * share) for share in shares}, impairment)
        self.assertLessEqual({("deaf",), ("full-disk",), ("hung-disk",)}, set(drawn))

    def test_clusters_of_two_hosts_upward_are_degraded(self):
        for episode in None, "degraded-host":
            sizes = {len(step.arguments[0]) for seed in range(40)
                     for step in generate(seed, 120, episode).steps
                     if step.action in schedule.FIRST_ACTIONS}
            self.assertEqual({2, 3, 4, 5, 7}, sizes)

    def test_only_odd_seeds_have_an_old_release(self):
        self.assertIn(" old\n", str(generate(1, 600)))
        self.assertNotIn(" old\n", str(generate(2, 600)))

    def test_remaining_faults_are_ended(self):
        parsed = schedule.parse("cluster n1,n2 # two\n\nkill n1\npause n2\nloss n1 5")
        self.assertTrue(str(parsed).endswith("heal\nresume n2\nstart n1\n"))

    def test_impossible_and_unsafe_steps_are_rejected(self):
        for text, message in [
                ("wipe n1", "line 2: wipe takes"), ("settle\nwipe n1,n2", "line 3: wipe takes"),
                ("settle\nkill n2\nwipe n1", "line 4: wipe takes"),
                ("configure n1 old\nevict n2 mutex", "exclude hosts of the last release"),
                ("kill n1\nsettle", "settle needs"), ("loss n1 5\nsettle", "settle needs"),
                ("start n1", "n1, which is up"), ("kill n4", "n4, which is new"),
                ("cluster n4", "first step"), ("kill a", "not a list of hosts"),
                ("kill n1,n1", "twice"), ("sleep -1", "not a number"), ("sleep", "takes 1"),
                ("loss n1 100", "not a percentage"), ("burn n1", "unknown action"),
                ("impair 1 deaf", "follow settle"), ("kill-rank 1", "needs an impaired host"),
                ("settle\nimpair 4 deaf", "rank 4"), ("settle\nimpair 1 blind", "none of"),
                ("settle\nimpair 1 deaf 5", "no level"), ("settle\nimpair 1", "takes 3"),
                ("settle\nimpair 1 slow-disk", "needs a level"),
                ("settle\nimpair 1 loss-in 101", "from 1 to 100"),
                ("settle\nimpair 1 deaf\nstop-rank 1", "rank 1"),
                ("settle\nimpair 1 deaf\nkill n2", "between impair and repair")]:
            with self.assertRaisesRegex(ValueError, message):
                schedule.parse("cluster n1,n2,n3\n" + text)
