# SPDX-License-Identifier: MIT
"""Samples the memory and disk of the hosts that run throughout."""

import time

import checks
from processes import in_background

SAMPLE_SECONDS = 2

# In the order of a sample.
CHECKS = {"memory": checks.memory_growth, "state on disk": checks.state_growth,
          "history on disk": checks.history_growth}


class Resources:
    def __init__(self, fleet):
        self.fleet = fleet
        self.begin = time.monotonic()
        self.samples = {fleet.first: [], fleet.second: []}
        in_background(self.run)

    def run(self):
        with open(self.fleet.directory / "resources.tsv", "w", buffering=1) as file:
            print("seconds", "step", "host", *CHECKS, sep="\t", file=file)
            while not self.fleet.ending.wait(SAMPLE_SECONDS):
                for host, samples in self.samples.items():
                    samples.append((host.memory_bytes(), *host.disk_bytes()))
                    print(round(time.monotonic() - self.begin), self.fleet.report.step, host.name,
                          *samples[-1], sep="\t", file=file)

    def series(self):
        for host, samples in self.samples.items():
            for (what, check), values in zip(CHECKS.items(), zip(*samples)):
                yield f"{what}, {host.name}", check, values

    def measure(self):
        for name, _, values in self.series():
            for value in values:
                self.fleet.report.measure(name, "MB", value / 1e6)

    def check(self):
        for name, check, values in self.series():
            self.fleet.report.violations("growth", name, check(values))
