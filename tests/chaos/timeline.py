# SPDX-License-Identifier: MIT
"""Which faults were in effect at what time, derived from the recorded steps alone."""

import copy
import itertools
from collections import namedtuple

from history import select
from schedule import TRANSITIONS

Span = namedtuple("Span", "begin end")

STARTS = {"cluster", "bootstrap", "join", "start", "wipe"}


def intersect(first, second):
    spans = (Span(max(a.begin, b.begin), min(a.end, b.end)) for a in first for b in second)
    return [span for span in spans if span.begin < span.end]


def after(seconds, spans):
    """The spans without their first seconds."""
    return [Span(begin + seconds, end) for begin, end in spans if begin + seconds < end]


def unite(spans):
    """Merges those that overlap or touch."""
    united = []
    for span in sorted(spans):
        if united and span.begin <= united[-1].end:
            united[-1] = Span(united[-1].begin, max(united[-1].end, span.end))
        else:
            united.append(span)
    return united


def covers(spans, begin, end):
    return any(span.begin <= begin and end <= span.end for span in spans)


class Faults:
    """The hosts and the network at one moment."""

    def __init__(self):
        self.states = {}
        self.kinds = {}  # for the next start
        self.old_hosts = set()
        self.never_voters = set()
        self.lossy_hosts = set()  # or impaired otherwise
        self.cuts = set()  # (sender, receiver)

    def following(self, action, arguments):
        faults = copy.deepcopy(self)
        faults.apply(action, *arguments)
        return faults

    def apply(self, action, hosts=None, argument=None, *_):
        if action in STARTS:
            self.old_hosts -= set(hosts)
            self.old_hosts |= {host for host in hosts if self.kinds.get(host) == "old"}
            self.never_voters -= set(hosts)
            self.never_voters |= {host for host in hosts if self.kinds.get(host) == "never"}
        if action in TRANSITIONS:
            self.states.update(dict.fromkeys(hosts, TRANSITIONS[action][1]))
        elif action == "configure":
            self.kinds.update(dict.fromkeys(hosts, argument))
        elif action == "partition":
            self.cuts.update(itertools.product(hosts, argument), itertools.product(argument, hosts))
        elif action == "one-way":
            self.cuts.update(itertools.product(hosts, argument))
        elif action in ("loss", "drop-large", "impair"):
            self.lossy_hosts.update(hosts)
        elif action in ("heal", "repair"):
            self.cuts, self.lossy_hosts = set(), set()

    def is_up(self, host):
        return self.states.get(host) == "up"

    def is_healthy(self, host):
        return self.is_up(host) and host not in self.lossy_hosts

    def is_healthy_pair(self, a, b):
        return self.is_healthy(a) and self.is_healthy(b) and not self.cuts & {(a, b), (b, a)}

    def heard_by(self, host):
        """The hosts whose packets can reach it, also through others."""
        heard = [host]
        for receiver in heard:
            heard += [sender for sender in self.states if self.is_up(sender)
                      and sender not in heard and (sender, receiver) not in self.cuts]
        return heard


class Timeline:
    def __init__(self, steps, end):
        # A step takes effect at an unknown moment, so each span has all possible Faults.
        self.phases = []
        faults, time = Faults(), 0
        for step in steps:
            following = faults.following(step.action, step.arguments)
            possible = [faults, following]
            if step.action in ("reload", "wipe"):
                possible.append(faults.following("kill", step.arguments))
            self.phases += [(Span(time, step.begin), [faults]),
                            (Span(step.begin, step.end), possible)]
            faults, time = following, step.end
        self.phases.append((Span(time, end), [faults]))

    def spans(self, condition):
        """The longest spans throughout which condition(Faults) certainly held."""
        groups = itertools.groupby(self.phases, lambda phase: all(map(condition, phase[1])))
        runs = ([span for span, _ in phases] for holds, phases in groups if holds)
        return [Span(run[0].begin, run[-1].end) for run in runs]


def timeline_of(events):
    steps = select(events, "step")
    ends = [event.end for event in steps + select(events, "recovered")]
    return Timeline(steps, max(ends, default=0))
