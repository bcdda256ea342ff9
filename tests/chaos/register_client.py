# SPDX-License-Identifier: MIT
"""Clients that read and write keys with a quorum, and record each operation."""

import itertools

from control import call

REGISTER = "register"
COUNTER = "counter"

# The outcome of a write for each error. Any other error is reported as a problem.
OUTCOMES = {
    None: "ok",
    "conflict": "conflict",
    "not_found": "absent",
    "unsettled": "failed",
    "not_ready": "failed",
    "down": "failed",
    "unknown": "unknown",
    "timeout": "unknown",
    "disconnected": "unknown",
    "left": "unknown",
    "busy": "unknown",
}

# Values that fit any packet, that drop-large stops, and that need a stream.
PADDINGS = [0, 0, 0, 700, 700, 3000]

serial_numbers = itertools.count(1)


class RegisterClient:
    def __init__(self, host, recorder, random):
        self.host = host
        self.recorder = recorder
        self.random = random

    def perform(self, op, method, key, value=None, **params):
        if value is not None:
            params["value"] = value + " " * self.random.choice(PADDINGS)
        begin = self.recorder.now()
        result = call(self.host, method, key=key, **params)
        if result.error not in OUTCOMES:
            self.recorder.problem("error", f"{method} on {self.host}: {result}")
        outcome = OUTCOMES.get(result.error, "unknown")
        if method == "kv.get":
            value = result.value and result.value.rstrip()
            outcome = "failed" if outcome == "unknown" else outcome
        return self.recorder.record(
            "op", begin=begin, host=self.host, key=key, op=op, value=value,
            if_version=params.get("if_version"), if_absent=params.get("if_absent"),
            wait=params.get("wait"), outcome=outcome, version=result.version,
            error=result.error)

    def quorum(self):
        return {"wait": "all" if self.random.random() < 0.05 else "majority",
                "timeout_ms": self.random.choice([100, 500, 1000, 2000])}

    def peek(self, key):
        return self.perform("peek", "kv.get", key)

    def read_converged(self, key):
        """Once all hosts agree, a local read must be as fresh as a quorum read."""
        return self.perform("read", "kv.get", key)

    def read(self, key):
        """Local reads are the ones that offer unacknowledged versions to build on."""
        if self.random.random() < 0.6:
            return self.perform("read", "kv.get", key, **self.quorum())
        return self.peek(key)

    def set(self, key, prefix="", **condition):
        value = f"{prefix}{self.host}-{next(serial_numbers)}"
        return self.perform("set", "kv.set", key, value, **condition, **self.quorum())

    def replace(self, seen, prefix=""):
        if seen.outcome == "absent":
            return self.set(seen.key, prefix, if_absent=True)
        return self.set(seen.key, prefix, if_version=seen.version)

    def use_register(self):
        seen = self.read(REGISTER)
        choice = self.random.random()
        if seen.outcome == "failed" or choice < 0.15:
            return
        if choice < 0.35:
            self.set(REGISTER)
        elif choice < 0.5:
            condition = {"if_version": seen.version} if seen.version and choice < 0.43 else {}
            self.perform("delete", "kv.delete", REGISTER, **condition, **self.quorum())
        else:
            self.replace(seen)

    def increment(self):
        """A counter's value is the count, a colon and a unique suffix."""
        seen = self.read(COUNTER)
        if seen.outcome != "failed":
            self.replace(seen, f"{count_of(seen) + 1}:")


def count_of(read):
    return int(read.value.partition(":")[0]) if read.value else 0
