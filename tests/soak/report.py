# SPDX-License-Identifier: MIT
"""The progress, measurements and violations of a run."""

import statistics
import threading
import time
from collections import Counter
from contextlib import contextmanager

EXAMPLE_COUNT = 3


class Report:
    """Of one cluster. Any thread may add to it."""

    def __init__(self, name):
        self.name = name
        self.step = "set-up"
        self.measurements = {}
        self.counts = Counter()
        self.violated = []
        self.mutex = threading.Lock()

    def say(self, text):
        print(f"{time.strftime('%T')} {self.name} {self.step}: {text}\n", end="")

    def count(self, what):
        with self.mutex:
            self.counts[what] += 1

    def measure(self, what, unit, value):
        self.measurements.setdefault((what, unit), []).append(value)

    @contextmanager
    def timing(self, what):
        begin = time.monotonic()
        yield
        self.measure(what, "ms", 1000 * (time.monotonic() - begin))

    def violation(self, kind, text):
        self.violated.append(f"violation {kind} ({self.name}, {self.step}): {text}")
        self.say(f"VIOLATION {kind}: {text}")

    def violations(self, kind, subject, texts):
        if texts:
            more = f"; {len(texts)} in all" if len(texts) > EXAMPLE_COUNT else ""
            self.violation(kind, f"{subject}: {'; '.join(texts[:EXAMPLE_COUNT])}{more}")


def figure(value, unit):
    return f"{value:,.{0 if value >= 10 else 1}f} {unit}"


def table(fresh, worn):
    """Takes the measurements of both clusters, and returns their medians as Markdown."""
    lines = ["| | fresh | worn | ratio | worn, at most | samples |", "|---|--:|--:|--:|--:|--:|"]
    for (what, unit), values in worn.items():
        median = statistics.median(values)
        baseline = fresh.get((what, unit), [])
        before = ratio = ""
        if baseline:
            before = figure(statistics.median(baseline), unit)
            factor = median / statistics.median(baseline)
            ratio = f"**{factor:.1f}**" if factor > 2 else f"{factor:.1f}"
        lines.append(f"| {what} | {before} | {figure(median, unit)} | {ratio} | "
                     f"{figure(max(values), unit)} | {len(baseline)}, {len(values)} |")
    return "\n".join(lines)
