# SPDX-License-Identifier: MIT
"""Checks that no healthy host lists the instance of a member that has long received nothing."""

from history import Violation, group_by, select
from timeline import Span, after, covers, timeline_of, unite

SILENCE_SECONDS = 20


def silences(events, timeline, member):
    """The spans in which no data reached the host, or its daemon could not read any."""
    samples = select(events, "received")
    unreached = [Span(first.end, second.begin) for first, second in zip(samples, samples[2:])
                 if first.packets[member] == second.packets[member]]
    stalled = [Span(stall.begin, stall.end) for stall in select(events, "stall")
               if stall.host == member]
    stopped = timeline.spans(lambda faults: faults.states.get(member) in ("down", "paused"))
    return unite(unreached + stalled + stopped)


def overdue_listings(events):
    """Yields a member, its silence, another host, and the listings there that must lack it.

    A member that no host has listed before has nothing to check.
    """
    listings = select(events, "listing")
    if not listings:
        return
    timeline = timeline_of(events)
    first_listed = {node: listing.end for listing in reversed(listings) for node in listing.nodes}
    silent = [(member, silence) for member, time in sorted(first_listed.items())
              for silence in silences(events, timeline, member) if time <= silence.end]
    for host, own in group_by("host", listings).items():
        healthy = timeline.spans(lambda faults: faults.is_healthy(host))
        judged = [listing for listing in own
                  if covers(healthy, listing.begin - SILENCE_SECONDS, listing.end)]
        for member, silence in silent:
            overdue = after(SILENCE_SECONDS, [silence])
            due = [listing for listing in judged if covers(overdue, listing.begin, listing.end)]
            if due and member != host:
                yield member, silence, host, due


def check_listings(events):
    for member, silence, host, listings in overdue_listings(events):
        if wrong := [listing for listing in listings if member in listing.nodes]:
            yield Violation(
                "deaf-instance", f"{member} received nothing from {silence.begin:.3f} to "
                f"{silence.end:.3f}, but {len(wrong)} of {len(listings)} listings on {host} had it",
                wrong[:1])


def summarize_listings(events):
    found = list(overdue_listings(events))
    return (f"silences: {len({(member, silence) for member, silence, _, _ in found})}; checked "
            f"{sum(len(listings) for *_, listings in found)} of "
            f"{len(select(events, 'listing'))} listings")
