# SPDX-License-Identifier: MIT
"""Keeps trying quorum writes and locks that have no rival, and records the host's status."""

import itertools
import random
import threading

from control import call
from lock_client import LockClient

CANARY = "canary/"
TIMEOUT_SECONDS = 5

# On average after a success, and between two statuses. A failure is retried sooner.
PAUSE_SECONDS = 1
RETRY_SECONDS = 0.25


class CanaryClient:
    def __init__(self, experiment, host):
        self.experiment = experiment
        self.host = host
        self.serial_numbers = itertools.count(1)
        self.has_failed = threading.Event()

    def write(self):
        op = self.experiment.register_client(self.host).perform(
            "set", "kv.set", f"{CANARY}key/{self.host}", str(next(self.serial_numbers)),
            wait="majority", timeout_ms=1000 * TIMEOUT_SECONDS)
        return op.outcome == "ok"

    def lock(self):
        """Each lock is new, so not even an earlier attempt can hold it."""
        experiment = self.experiment
        client = LockClient(self.host, experiment.programs.rumor, experiment.recorder, random,
                            experiment.stopping, varies_lease=False)
        key = f"{CANARY}lock/{self.host}/{next(self.serial_numbers)}"
        return client.hold(key, 1, TIMEOUT_SECONDS, 0, uses_data=False).status == 0

    def keep_trying(self, attempt):
        while not self.experiment.stopping.is_set():
            if attempt():
                self.experiment.stopping.wait(random.uniform(0, 2 * PAUSE_SECONDS))
            else:
                self.has_failed.set()
                self.experiment.stopping.wait(RETRY_SECONDS)

    def observe(self):
        """Also asks right after a failure, unless the daemon has yet to respond."""
        recorder = self.experiment.recorder
        while not self.experiment.stopping.is_set():
            begin = recorder.now()
            verdict = call(self.host, "cluster.status").verdict
            self.has_failed.clear()
            if verdict:
                recorder.record("status", begin=begin, host=self.host, ok=verdict["ok"],
                                reasons=[reason["reason"] for reason in verdict["reasons"]])
            self.has_failed.wait(PAUSE_SECONDS)

    def start(self):
        self.experiment.spawn(self.observe)
        for attempt in self.write, self.lock:
            self.experiment.spawn(self.keep_trying, attempt)
