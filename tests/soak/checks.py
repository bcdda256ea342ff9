# SPDX-License-Identifier: MIT
"""The rules that a run must keep, without I/O. A check returns a text for each violation."""

import itertools
import statistics

# Shorter runs end before the journal has been compacted.
LEVELLING_SECONDS = 1500
GROWTH_FACTOR_MAX = 1.05
GROWTH_SLACK_BYTES = 2**20

# From rumord(8) and rumord.conf(5).
COMPACTION_FACTOR = 1.5
HISTORY_BYTES_MAX = 64 * 2**20


class Ledger:
    """The acknowledged durable writes. Their keys form a ring, which lasts for many checks."""

    PREFIX = "durable/"

    def __init__(self, key_count=2000):
        self.key_count = key_count
        self.numbers = itertools.count()
        self.acknowledged = {}

    def next_write(self):
        number = next(self.numbers)
        return f"{self.PREFIX}{number % self.key_count}", number

    def acknowledge(self, key, number):
        self.acknowledged[key] = number


def lost_writes(acknowledged, values):
    """A higher value is a later write, which need not have been acknowledged."""
    return [f"{key} is {values.get(key, 'missing')}, but {number} was acknowledged"
            for key, number in acknowledged.items() if int(values.get(key, -1)) < number]


def lost_lock(exit_status, contender_status):
    """Takes the holder's exit status, None while it runs, and that of another `rumor lock`."""
    if exit_status is not None:
        return [f"its holder exited with {exit_status}"]
    if contender_status != 5:
        return [f"a contender exited with {contender_status} instead of 5"]
    return []


def listings(lines):
    """Yields the hosts in each output of `rumor service list`. An empty line ends one."""
    hosts = set()
    for line in lines:
        if line.strip():
            hosts.add(line.split("\t")[2])
        else:
            yield hosts
            hosts = set()


def delisted(serving, listed):
    return [f"the instance on {name} is not listed" for name in sorted(serving - listed)]


def bad_status(status, host_count):
    texts = []
    if not status["verdict"]["ok"]:
        texts.append("; ".join(f"{reason['reason']}: {reason['message']}"
                               for reason in status["verdict"]["reasons"] if reason["problem"]))
    live_count = status["members"]["alive"] + status["members"]["suspect"]
    if live_count != host_count:
        texts.append(f"{live_count} members are live instead of {host_count}")
    return texts


def growth(before, after, factor=1):
    if after <= before * factor * GROWTH_FACTOR_MAX + GROWTH_SLACK_BYTES:
        return []
    return [f"grew from {before / 1e6:.1f} to {after / 1e6:.1f} MB"]


def memory_growth(samples):
    """Compares medians, since a sync or a dump needs memory for a moment."""
    third = len(samples) // 3
    return growth(statistics.median(samples[third:-third]), statistics.median(samples[-third:]))


def state_growth(samples):
    """The journal grows by half between compactions, of which a run sees only one or two."""
    third = len(samples) // 3
    return growth(min(samples[:-third]), max(samples[-third:]), COMPACTION_FACTOR)


def history_growth(samples):
    """The history is compacted only at its limit, which takes longer than a run to reach."""
    return growth(HISTORY_BYTES_MAX, max(samples))
