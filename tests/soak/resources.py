# SPDX-License-Identifier: MIT
"""Samples the memory and disk of the hosts that run throughout."""

import time

import checks
from processes import in_background

SAMPLE_SECONDS = 2


class Resources:
    def __init__(self, fleet):
        self.fleet = fleet
        self.begin = time.monotonic()
        self.samples = {fleet.first: [], fleet.second: []}
        in_background(self.run)

    def run(self):
        with open(self.fleet.directory / "resources.tsv", "w", buffering=1) as file:
            print("seconds", "step", "host", "memory", "disk", sep="\t", file=file)
            while not self.fleet.ending.wait(SAMPLE_SECONDS):
                for host, samples in self.samples.items():
                    samples.append((host.memory_bytes(), host.disk_bytes()))
                    print(round(time.monotonic() - self.begin), self.fleet.report.step, host.name,
                          *samples[-1], sep="\t", file=file)

    def measure(self):
        for host, samples in self.samples.items():
            for memory, disk in samples:
                self.fleet.report.measure(f"memory of {host.name}", "MB", memory / 1e6)
                self.fleet.report.measure(f"disk of {host.name}", "MB", disk / 1e6)

    def check(self):
        for host, samples in self.samples.items():
            memory, disk = zip(*samples)
            self.fleet.report.violations("memory", host.name, checks.memory_growth(memory))
            self.fleet.report.violations("disk", host.name, checks.disk_growth(disk))
