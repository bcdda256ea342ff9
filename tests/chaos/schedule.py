# SPDX-License-Identifier: MIT
"""Fault schedules: their text form, and the rules that keep them within the guarantees."""

import re
from collections import namedtuple

Step = namedtuple("Step", "action arguments")

# The state that each action needs its hosts to be in, and the state that it leaves them in.
TRANSITIONS = {
    "cluster": ({"new"}, "up"),
    "bootstrap": ({"new"}, "up"),
    "join": ({"new"}, "up"),
    "start": ({"down"}, "up"),
    "stop": ({"up"}, "down"),
    "kill": ({"up", "paused"}, "down"),
    "pause": ({"up"}, "paused"),
    "resume": ({"paused"}, "up"),
    "reload": ({"up"}, "up"),
    "wipe": ({"up"}, "up"),
}

# The values of node.voter, and a host that runs the last release.
HOST_KINDS = ["auto", "permanent", "never", "old"]

# What can be wrong with a half-broken host, if the step gives no level.
IMPAIRMENTS = ["loss-in", "loss-out", "deaf", "no-udp", "no-udp-in", "no-tcp", "stalls",
               "full-disk", "hung-disk"]

# The impairments that have a level. The default is None for those that need one.
Levels = namedtuple("Levels", "mildest worst default")
LEVELS = {
    # Percent of the packets.
    "loss-in": Levels(1, 100, 80),
    "loss-out": Levels(1, 100, 80),
    "loss-both": Levels(1, 100, None),
    "no-udp": Levels(1, 100, 100),
    "no-udp-in": Levels(1, 100, 100),
    "no-tcp": Levels(1, 100, 100),
    # Bytes of the largest packet that passes.
    "size-limit": Levels(1400, 28, None),
    # Milliseconds of the longest stall, and of each write or flush.
    "stalls": Levels(100, 60000, 4000),
    "slow-disk": Levels(5, 10000, None),
}

# The only actions between `settle` and `wipe`, so that a majority of the voters keeps its disks.
BEFORE_WIPE = {"hold", "partition"}

# The only actions between `impair` and `repair`, so that no other fault is active.
WHILE_IMPAIRED = {"idle-rank", "stop-rank", "kill-rank", "sleep", "repair"}


def host_list(text):
    if not re.fullmatch(r"n[1-9]\d?(,n[1-9]\d?)*", text):
        raise ValueError(f"'{text}' is not a list of hosts, such as n1,n2")
    hosts = text.split(",")
    if len(set(hosts)) < len(hosts):
        raise ValueError(f"'{text}' names a host twice")
    return hosts


def seconds(text):
    if not re.fullmatch(r"\d+(\.\d+)?", text):
        raise ValueError(f"'{text}' is not a number of seconds")
    return float(text)


def percent(text):
    if not re.fullmatch(r"[1-9]\d?", text):
        raise ValueError(f"'{text}' is not a percentage from 1 to 99")
    return int(text)


def rank(text):
    if not re.fullmatch(r"[1-9]\d?", text):
        raise ValueError(f"'{text}' is not a rank, counted from 1")
    return int(text)


def level_of(impairment, level=None):
    """The level in effect, which is None for an impairment that has none."""
    if impairment not in LEVELS:
        if level is not None:
            raise ValueError(f"{impairment} has no level")
        return None
    *bounds, default = LEVELS[impairment]
    level = default if level is None else level
    if level is None or not min(bounds) <= level <= max(bounds):
        raise ValueError(f"{impairment} needs a level from {min(bounds)} to {max(bounds)}")
    return level


def one_of(words):
    def read(text):
        if text not in words:
            raise ValueError(f"'{text}' is none of {', '.join(words)}")
        return text

    return read


ARGUMENT_TYPES = {
    **{action: [host_list] for action in TRANSITIONS},
    "partition": [host_list, host_list],
    "one-way": [host_list, host_list],
    "loss": [host_list, percent],
    "drop-large": [host_list],
    "heal": [],
    "clock": [host_list, int],
    "hold": [host_list, str, seconds],
    "evict": [host_list, str],
    "uninvited": [str],
    "configure": [host_list, one_of(HOST_KINDS)],
    "forget": [host_list],
    "impair": [rank, one_of(sorted({*IMPAIRMENTS, *LEVELS})), int],
    "idle-rank": [rank],
    "stop-rank": [rank],
    "kill-rank": [rank],
    "repair": [],
    "settle": [],
    "sleep": [seconds],
}
LAST_ARGUMENT_OPTIONAL = {"impair"}
FIRST_ACTIONS = {"cluster", "bootstrap"}
NETWORK_FAULTS = {"partition", "one-way", "loss", "drop-large"}


class Schedule:
    """A list of steps, and the state of each host after the last one."""

    def __init__(self):
        self.steps = []
        self.states = {}
        self.has_network_fault = False
        self.struck_ranks = []  # from `impair` to `repair`

    def hosts(self, *states):
        return [host for host, state in self.states.items() if not states or state in states]

    def named_hosts(self):
        """Includes those that are named in a fault but never join."""
        return sorted({host for step in self.steps for argument in step.arguments
                       if isinstance(argument, list) for host in argument})

    def duration(self):
        return sum(step.arguments[0] for step in self.steps if step.action == "sleep")

    def is_settled(self):
        actions = [step.action for step in self.steps if step.action not in BEFORE_WIPE]
        return actions[-1] == "settle"

    def has_old_hosts(self):
        return any(step.action == "configure" and step.arguments[1] == "old" for step in self.steps)

    def needs_new_hosts(self):
        """A lock of 0.7 can have two holders after these steps."""
        return any(step.action in ("bootstrap", "evict") for step in self.steps)

    def track_ranks(self, action, arguments):
        if self.struck_ranks and action not in WHILE_IMPAIRED:
            raise ValueError(f"cannot {action} between impair and repair")
        if not self.struck_ranks and action in WHILE_IMPAIRED - {"sleep"}:
            raise ValueError(f"{action} needs an impaired host")
        if action == "impair" and self.steps[-1].action != "settle":
            raise ValueError("impair must directly follow settle")
        if action == "repair":
            self.struck_ranks = []
        elif action in ("impair", "idle-rank", "stop-rank", "kill-rank"):
            if arguments[0] > len(self.states) or arguments[0] in self.struck_ranks:
                raise ValueError(f"no healthy host has rank {arguments[0]}")
            if action != "idle-rank":
                self.struck_ranks.append(arguments[0])

    def add(self, action, *arguments):
        """Raises ValueError if the step is impossible or unsafe."""
        if action != "configure" and (action in FIRST_ACTIONS) != (not self.states):
            raise ValueError("cluster or bootstrap must be the first step, and only the first")
        if action == "settle" and (self.has_network_fault or self.hosts("down", "paused")):
            raise ValueError("settle needs a healed network and all hosts up")
        if action == "wipe" and (not self.is_settled() or len(arguments[0]) > 1
                                 or len(self.states) < 3):
            raise ValueError("wipe takes one of three or more hosts, after settle")
        if action == "impair":
            level_of(*arguments[1:])
        self.track_ranks(action, arguments)
        if action in TRANSITIONS:
            before, after = TRANSITIONS[action]
            for host in arguments[0]:
                state = self.states.get(host, "new")
                if state not in before:
                    raise ValueError(f"cannot {action} {host}, which is {state}")
                self.states[host] = after
        if action in NETWORK_FAULTS or action == "heal":
            self.has_network_fault = action != "heal"
        self.steps.append(Step(action, arguments))
        if action in ("configure", "bootstrap", "evict") and self.has_old_hosts() \
                and self.needs_new_hosts():
            raise ValueError("bootstrap and evict exclude hosts of the last release")

    def restore(self):
        """Adds the steps that end all faults, except for wrong clocks."""
        if self.struck_ranks:
            self.add("repair")
        if self.has_network_fault:
            self.add("heal")
        for state, action in ("paused", "resume"), ("down", "start"):
            if self.hosts(state):
                self.add(action, self.hosts(state))

    def __str__(self):
        return "".join(format_step(step) + "\n" for step in self.steps)


def format_step(step):
    return " ".join([step.action] + [",".join(argument) if isinstance(argument, list)
                                     else str(argument) for argument in step.arguments])


def parse(text):
    """Raises ValueError with the line number. Faults that the text leaves are ended."""
    schedule = Schedule()
    for number, line in enumerate(text.splitlines(), 1):
        words = line.partition("#")[0].split()
        if not words:
            continue
        try:
            types = ARGUMENT_TYPES.get(words[0])
            if types is None:
                raise ValueError(f"unknown action '{words[0]}'")
            omitted_count = len(types) - len(words[1:])
            if not 0 <= omitted_count <= (words[0] in LAST_ARGUMENT_OPTIONAL):
                raise ValueError(f"{words[0]} takes {len(types)} argument(s)")
            schedule.add(words[0], *(read(word) for read, word in zip(types, words[1:])))
        except ValueError as error:
            raise ValueError(f"line {number}: {error}") from None
    if not schedule.states:
        raise ValueError("the schedule is empty")
    schedule.restore()
    return schedule
