# SPDX-License-Identifier: MIT
"""The history of a run: one JSON object a line. README.md describes the events."""

import json
import threading
import time
from collections import namedtuple

# `events` are the evidence.
Violation = namedtuple("Violation", "kind text events")


class Event(dict):
    """Fields read as attributes, and absent ones as None."""

    __getattr__ = dict.get


class Recorder:
    """Appends events, from any thread."""

    def __init__(self, path):
        self.file = open(path, "w", buffering=1)
        self.mutex = threading.Lock()
        self.origin = time.monotonic()

    def now(self):
        return round(time.monotonic() - self.origin, 6)

    def record(self, event_type, **fields):
        event = Event(type=event_type, end=self.now())
        event.update((name, value) for name, value in fields.items() if value is not None)
        with self.mutex:
            self.file.write(json.dumps(event) + "\n")
        return event

    def problem(self, kind, text):
        self.record("problem", kind=kind, text=text)


def load(path):
    """Ignores the incomplete last line that an interrupted run can leave."""
    with open(path) as file:
        return [Event(json.loads(line)) for line in file if line.endswith("\n")]


def select(events, event_type):
    return [event for event in events if event.type == event_type]


def group_by(field, events):
    groups = {}
    for event in events:
        groups.setdefault(event[field], []).append(event)
    return groups
