# SPDX-License-Identifier: MIT
"""Checks the quorum while one host is half broken: it works, and its status is true."""

import math
from collections import Counter

from half_broken import SHARED, TRIAL_KEY, TRIAL_LOCK
from history import Violation, select
from schedule import LEVELS, level_of
from timeline import Faults

# From the last step until the status must be true, and absent voters replaced.
STEADY_SECONDS = 10
REPLACEMENT_SECONDS = 20

# From this loss on, a voter must cease to count as usable within that time.
HEAVY_LOSS_PERCENT = 80
HEAVY_LOSS_SECONDS = 30

# A voter without TCP or large packets votes on small values, and a slow one votes late.
STILL_VOTING = {"no-tcp", "size-limit", "stalls", "slow-disk"}

# A host still reports packet loss for a minute after it has ended.
LINGER_SECONDS = 61

# The default lease, and the second after it in which a lock becomes free.
LEASE_SECONDS = 16


def margin(voters, usable_hosts):
    """How many more voters may fail; negative without a majority."""
    return len(set(voters) & usable_hosts) - (len(voters) // 2 + 1)


def usable_seconds(impairment, level):
    """For how long a voter with this fault may still count as usable."""
    if impairment in STILL_VOTING:
        return math.inf
    if impairment not in LEVELS or level == LEVELS[impairment].worst:
        return 0
    is_heavy = impairment.startswith("loss") and level >= HEAVY_LOSS_PERCENT
    return HEAVY_LOSS_SECONDS if is_heavy else math.inf


class Episode:
    """From an `impair` step to its `repair`."""

    def __init__(self, steps, faults, events):
        self.steps = steps[:-1]
        self.faults = faults  # before it
        (self.bad_host,), impairment, *level = steps[0].arguments
        level = level_of(impairment, *level)
        self.fault = f"{impairment} {level}" if level else impairment
        self.usable_seconds = usable_seconds(impairment, level)
        self.begin, self.end = steps[0].end, steps[-1].begin
        self.departures = {step.arguments[0][0]: step for step in steps[1:-1]}
        self.events = [event for event in events if self.begin <= (event.begin or event.end)]
        self.reports = [report for report in select(self.events, "quorum")
                        if report.end < self.end and report.voters
                        and report.host in self.healthy(report.end)]
        self.checked = Counter()
        self.excused = Counter()
        self.violations = []
        if self.reports:
            self.check()

    # --- the state at a time ---

    def healthy(self, time):
        down = {host for host, step in self.departures.items() if step.begin <= time}
        return set(self.faults.states) - down - {self.bad_host}

    def steady_seconds(self, time):
        return time - max(step.end for step in self.steps if step.begin <= time)

    def has_healthy_majority(self, begin, end):
        """Whether it has one in the newest list at the beginning, and in each later one."""
        epoch = max((report.epoch for report in self.reports if report.end <= begin), default=0)
        return all(margin(report.voters, self.healthy(end)) >= 0 for report in self.reports
                   if report.epoch >= epoch and report.end <= end)

    # --- verdicts ---

    def fail(self, kind, text, event):
        text = f"while {self.bad_host} had the fault {self.fault}, {text}"
        self.violations.append(Violation(kind, text, [*self.steps, event]))

    def judge(self, subject, excuse, kind, text, event):
        """Counts a shortfall that has an excuse, and reports any other."""
        if excuse:
            self.excused[f"{subject} {excuse}"] += 1
        else:
            self.fail(kind, text, event)

    # --- progress ---

    def trials(self, event_type, prefix):
        return [event for event in select(self.events, event_type)
                if event.key.startswith(prefix) and event.end < self.end
                and event.host in self.healthy(event.end)]

    def majority_excuse(self, begin, end):
        return None if self.has_healthy_majority(begin, end) else "without a healthy majority"

    def rival_excuse(self, hold):
        """Whether the bad host or a departed one had the lock at that time."""
        for rival in select(self.events, "hold"):
            end = rival.end + (LEASE_SECONDS if rival.status != 0 or rival.stderr else 0)
            if rival.key != hold.key or rival.begin > hold.end or end < hold.begin:
                continue
            departure = self.departures.get(rival.host)
            if departure and rival.begin <= departure.end and departure.begin <= rival.end:
                return "behind a departed holder"
            # A holder fetches the voters' state before its program runs, and may fail to.
            has_held = rival.first is not None or f"held by {rival.host} " in (hold.stderr or "")
            if rival.host == self.bad_host and has_held:
                return "behind the bad holder"
        return None

    def check_write(self, op):
        self.checked["writes"] += 1
        if op.outcome != "ok":
            self.judge("writes", self.majority_excuse(op.begin, op.end), "stalled-write",
                       f"a quorum write on {op.host} failed", op)

    def check_lock(self, hold):
        self.checked["locks"] += 1
        if hold.status != 0:
            excuse = self.majority_excuse(hold.begin, hold.end)
            if hold.key == TRIAL_LOCK + SHARED:
                excuse = excuse or self.rival_excuse(hold)
            self.judge("locks", excuse, "stalled-lock",
                       f"{hold.host} did not get a free lock", hold)

    def check_replacement(self, report):
        healthy = self.healthy(report.end)
        absent = set(report.voters) - healthy - {self.bad_host}
        self.checked["voter lists"] += 1
        if absent and healthy - set(report.voters) - self.faults.never_voters:
            excuse = self.majority_excuse(report.end, report.end)
            self.judge("voter lists", excuse, "absent-voter",
                       f"no spare replaced {', '.join(sorted(absent))}", report)

    # --- truth ---

    def lingering_excuse(self, report, reported):
        """Whether hosts that lost packets before this episode explain a low margin."""
        lossy = {host for event in select(self.events, "lossy")[:1] for host in event.hosts}
        least = max(margin(report.voters, self.healthy(report.end) - lossy), 0)
        if reported >= least and report.end - self.begin <= LINGER_SECONDS:
            return "that discount an earlier loss"
        return None

    def check_status(self, report):
        healthy = self.healthy(report.end)
        # Any two margins below zero are reported alike.
        least = max(margin(report.voters, healthy), -1)
        most = max(margin(report.voters, healthy | {self.bad_host}), -1)
        reported = (report.tolerated or 0) if report.available or report.tolerated else -1
        # A voter that is marked as lossy counts towards the quorum, but not towards the margin.
        justified = max(least, 0) if self.bad_host in (report.lossy or []) else least
        text = f"{report.host} reported too %s a margin for {', '.join(report.voters)}"
        self.checked["statuses"] += 1
        if reported < least:
            self.judge("statuses", self.lingering_excuse(report, reported),
                       "false-status", text % "low", report)
        elif reported > most or (reported > justified
                                 and report.end - self.begin > self.usable_seconds):
            self.fail("false-status", text % "high", report)

    def check(self):
        for op in self.trials("op", TRIAL_KEY):
            self.check_write(op)
        for hold in self.trials("hold", TRIAL_LOCK):
            self.check_lock(hold)
        for report in self.reports:
            steady_seconds = self.steady_seconds(report.end)
            if steady_seconds >= STEADY_SECONDS:
                self.check_status(report)
            if steady_seconds >= REPLACEMENT_SECONDS:
                self.check_replacement(report)

    def __str__(self):
        def listed(counts):
            return ", ".join(f"{count} {name}" for name, count in counts.items()) or "nothing"

        voters = self.reports[0].voters if self.reports else []
        role = f"voter {voters.index(self.bad_host) + 1}" if self.bad_host in voters else "spare"
        release = ", old" if self.bad_host in self.faults.old_hosts else ""
        return (f"half broken at {self.begin:.0f} s: {self.bad_host} ({role}{release}) with "
                f"{self.fault}, {len(self.departures)} down; checked {listed(self.checked)}; "
                f"excused {listed(self.excused)}")


def episodes(events):
    if not select(events, "quorum"):
        return
    faults, before, steps = Faults(), None, []
    for step in select(events, "step"):
        if step.action == "impair":
            before, steps = faults, []
        if step.action != "sleep":
            steps.append(step)
        if step.action == "repair":
            yield Episode(steps, before, events)
        faults = faults.following(step.action, step.arguments)


def check_half_broken(events):
    return [violation for episode in episodes(events) for violation in episode.violations]


def summarize_half_broken(events):
    """One line for each episode: how much was checked, and what was excused."""
    return [str(episode) for episode in episodes(events)]
