# SPDX-License-Identifier: MIT
"""Checks what the hosts saw of each other: healthy ones stay visible, and dead ones do not."""

import itertools
import math

from history import Violation, group_by, select
from timeline import Span, after, covers, intersect, timeline_of

ITEMS = {"member": "member", "fact": "the fact of", "ephemeral": "the ephemeral key of"}

# A death that was declared during a fault between two hosts may arrive this long after it.
GRACE_SECONDS = 3

# For a death or a return to show. A newcomer may be spared for 12 s; and a host that is alone
# needs a round of probes and an unconfirmed suspicion of 6 s.
DEADLINE_SECONDS = 15


def spans_of(changes):
    """The spans in which a flag was true, from (time, flag) pairs."""
    spans, begin = [], None
    for time, flag in [*changes, (math.inf, False)]:
        if flag and begin is None:
            begin = time
        elif not flag and begin is not None:
            spans.append(Span(begin, time))
            begin = None
    return spans


class Views:
    def __init__(self, events):
        self.steps = select(events, "step")
        self.timeline = timeline_of(events)
        self.events = group_by("host", [e for e in events if e.type in ("watch", "view")])
        self.pairs = list(itertools.permutations(sorted(self.events), 2))

    # --- what a host saw ---

    def watched(self, host):
        return spans_of((event.end, event.open) for event in select(self.events[host], "watch"))

    def showing(self, host, subject, item, is_visible):
        """The spans in which the host's watch had the item, or lacked it."""
        changes = [(event.end, bool(event.visible) == is_visible) for event in self.events[host]
                   if event.open is False or (event.subject, event.item) == (subject, item)]
        return intersect(spans_of([(0, not is_visible), *changes]), self.watched(host))

    # --- what it should have seen ---

    def healthy(self, host, subject):
        spans = self.timeline.spans(lambda faults: faults.is_healthy_pair(host, subject))
        return intersect(spans, intersect(self.watched(host), self.watched(subject)))

    def dead(self, host, subject):
        def is_detectable(faults):
            # Packet loss prolongs a suspicion.
            heard = faults.heard_by(host)
            return (subject in faults.states and subject not in heard
                    and all(map(faults.is_healthy, heard)))

        return self.timeline.spans(is_detectable)

    def informed(self, host, subject):
        """The watches after a start on a sound network, when all others knew of the death."""
        down = self.timeline.spans(lambda faults: not (
            faults.is_up(subject) or faults.cuts or faults.lossy_hosts))
        for step in self.steps:
            if step.action in ("start", "join") and host in step.arguments[0]:
                watches = [span for span in self.watched(host) if span.begin > step.begin][:1]
                yield from intersect(
                    [span for span in down if span.begin <= step.begin <= span.end],
                    [watch for watch in watches
                     if self.others_know(host, subject, Span(step.begin, watch.begin))])

    def others_know(self, host, subject, span):
        others = [other for other in self.events if other != host
                  and intersect([span], self.timeline.spans(lambda faults: faults.is_up(other)))]
        return others and all(covers(self.showing(other, subject, "member", False), *span)
                              for other in others)

    # --- violations ---

    def violation(self, kind, text, span):
        steps = [step for step in self.steps if step.begin <= span.begin
                 and step.action not in ("sleep", "hold", "configure")]
        return Violation(kind, f"{text} from {span.begin:.3f} to {span.end:.3f}", steps[-2:])

    def check_healthy(self, host, subject):
        healthy = self.healthy(host, subject)
        for item, words in ITEMS.items():
            text = f"{host} did not show {words} {subject}"
            for span in self.showing(host, subject, item, False):
                if covers(after(GRACE_SECONDS, healthy), span.begin, span.begin):
                    kind = "false-death" if item == "member" else "hidden-key"
                    yield self.violation(kind, text, span)
                elif intersect([span], after(DEADLINE_SECONDS, healthy)):
                    yield self.violation("late-return", text, span)

    def check_dead(self, host, subject):
        overdue = after(DEADLINE_SECONDS, self.dead(host, subject))
        informed = list(self.informed(host, subject))
        for item, words in ITEMS.items():
            text = f"{host} still showed {words} {subject}"
            shown = self.showing(host, subject, item, True)
            for span in intersect(shown, overdue):
                yield self.violation("late-death", text, span)
            # The member itself may be a suspect until the host has probed it.
            if item != "member":
                for span in intersect(shown, informed):
                    yield self.violation("stale-start", text, span)


def check_views(events):
    if select(events, "watch"):
        views = Views(events)
        for pair in views.pairs:
            yield from views.check_healthy(*pair)
            yield from views.check_dead(*pair)


def summarize_views(events):
    """How much the checks covered, summed over all ordered pairs of hosts."""
    views = Views(events)
    seconds = deaths = starts = 0
    for host, subject in views.pairs:
        seconds += sum(end - begin
                       for begin, end in after(GRACE_SECONDS, views.healthy(host, subject)))
        deaths += len(intersect(after(DEADLINE_SECONDS, views.dead(host, subject)),
                                views.watched(host)))
        starts += len(list(views.informed(host, subject)))
    return f"watched: {seconds:.0f} s of healthy pairs, {deaths} deaths, {starts} at a start"
