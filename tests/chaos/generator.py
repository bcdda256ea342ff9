# SPDX-License-Identifier: MIT
"""Derives a schedule from a seed, as a series of episodes that endanger quorums and views."""

import random

from schedule import HOST_KINDS, IMPAIRMENTS, LEVELS, Schedule

HOST_COUNT_MAX = 9
VOTER_COUNT_MAX = 5

# Long enough for a lease to expire, and for a second holder to start.
LONG_SECONDS = (17, 21)
SHORT_SECONDS = (1, 4)

# Long enough for a host that is cut off to declare the others dead.
ABSENCE_SECONDS = (10, 20)

# Longer than the deadlines of check_half_broken.py: for a replacement, and for packet loss to show.
REPLACEMENT_SECONDS = (21, 23)
LOSS_SECONDS = 33

# Of the long runs, these begin with two hosts.
PAIR_SHARE = 0.3


class Generator:
    def __init__(self, seed, seconds, episodes):
        self.random = random.Random(seed)
        self.seconds = seconds
        self.episodes = episodes
        self.schedule = Schedule()
        self.operator = random.Random(-seed - 1000003)
        self.lock = None
        # Even seeds run this build alone.
        self.kinds = [kind for kind in HOST_KINDS if kind != "old" or seed % 2]

    def add(self, action, *arguments):
        """Adds a step, with what an operator or a clean-up job might do around it."""
        if action in ("cluster", "bootstrap", "join", "start"):
            for host in arguments[0]:
                self.configure(host)
        self.schedule.add(action, *arguments)
        if action == "sleep" and arguments[0] > 2 and not self.schedule.struck_ranks \
                and self.operator.random() < 0.3:
            if hosts := self.schedule.hosts("up"):
                self.schedule.add("forget", hosts)

    def configure(self, host):
        """Three hosts can always vote, so that one of them may lose its disk."""
        kinds = [kind for kind in self.kinds if kind != "never" or int(host[1:]) > 3]
        if self.operator.random() < 0.7:
            self.schedule.add("configure", [host], self.operator.choice(kinds))

    def generate(self):
        is_pair = Generator.degraded_host in self.episodes and self.chance(PAIR_SHARE)
        host_count = self.random.choice([3, 3, 4, 5, 5, 7])
        hosts = self.new_hosts(2 if is_pair else host_count)
        if "old" in self.kinds:
            self.add("cluster", hosts)
        else:
            self.add("bootstrap", hosts)
            self.first_moment()
            self.schedule.restore()
        self.sleep(1, 2)
        if is_pair and self.episodes != [Generator.degraded_host]:
            # The other episodes need three hosts.
            self.degraded_host()
            self.schedule.restore()
            self.add("join", self.new_hosts(host_count - 2))
        deck = []
        while self.remaining() > 0:
            deck = deck or self.shuffled(self.episodes)
            self.lock = f"scheduled-{len(self.schedule.steps)}"
            deck.pop()(self)
            self.schedule.restore()
            if self.remaining() > 0:
                # A short rest lets the next episode interrupt the recovery from this one.
                self.sleep(*self.random.choice([(0.1, 1), (1, 4)]))
        return self.schedule

    # --- choices ---

    def remaining(self):
        return self.seconds - self.schedule.duration()

    def chance(self, probability):
        return self.random.random() < probability

    def shuffled(self, items):
        return self.random.sample(items, len(items))

    def some(self, hosts):
        return self.random.sample(hosts, self.random.randint(1, len(hosts)))

    def up(self):
        return self.shuffled(self.schedule.hosts("up"))

    def new_hosts(self, count):
        first = len(self.schedule.hosts()) + 1
        return [f"n{n}" for n in range(first, min(first + count, HOST_COUNT_MAX + 1))]

    def split(self):
        """Returns at most half of the hosts, and the others."""
        hosts = self.shuffled(self.schedule.hosts())
        count = len(hosts) // 2 if self.chance(0.7) else 1
        return hosts[:count], hosts[count:]

    def fault_seconds(self, long_chance=0.3):
        is_long = self.remaining() > LONG_SECONDS[1] and self.chance(long_chance)
        return round(self.random.uniform(*(LONG_SECONDS if is_long else SHORT_SECONDS)), 1)

    def level(self, impairment):
        """The worst one, or any. Times and sizes are spread over their orders of magnitude."""
        mildest, worst, _ = LEVELS[impairment]
        if self.chance(0.25):
            return worst
        if worst == 100:
            return self.random.randint(self.random.choice([mildest, mildest, 80]), worst)
        return round(mildest * (worst / mildest) ** self.random.random())

    # --- building blocks ---

    def sleep(self, low, high):
        seconds = min(self.random.uniform(low, high), max(self.remaining(), 0.1))
        self.add("sleep", round(seconds + 0.05, 1))

    def hold(self, host, seconds):
        """Takes this episode's lock, for that long after the fault has begun."""
        self.add("hold", [host], self.lock, round(seconds + 2, 1))
        self.sleep(0.3, 0.6)

    def contend(self, hosts, seconds):
        self.add("hold", hosts[:2], self.lock, 1.0)
        self.sleep(seconds, seconds)

    def step_clock(self, hosts):
        self.add("clock", hosts, self.random.choice([-86400, -60, -3, 0, 3, 60, 3600]))

    def cut(self, sides=None):
        small, large = sides or self.split()
        shape = self.random.choice(["halves", "bridge", "one-way"])
        if shape == "one-way":
            self.add("one-way", *self.shuffled([small, large]))
        else:
            self.add("partition", small, large[1:] if shape == "bridge" else large)

    def disturb(self):
        """Adds one arbitrary fault, or ends one."""
        action = self.random.choice(["kill", "stop", "pause", "reload", "start", "start",
                                     "resume", "clock", "loss", "cut", "cut"])
        state = {"start": "down", "resume": "paused"}.get(action, "up")
        hosts = self.shuffled(self.schedule.hosts(state))[:self.random.randint(1, 2)]
        if action == "cut" or not hosts:
            self.add("heal")
            self.cut()
        elif action == "clock":
            self.step_clock(hosts)
        elif action == "loss":
            self.add("loss", hosts, self.random.choice([10, 30, 60]))
        else:
            self.add(action, hosts)

    # --- episodes ---

    def first_moment(self):
        """Hosts crash or are cut off while the voter list grows from the first one."""
        first, *others = self.schedule.hosts()
        self.lock = "first"
        self.add("hold", [first], self.lock, 4.0)
        self.sleep(0, 0.3)
        victims = [first] if self.chance(0.6) else self.some(others)
        if self.chance(0.5):
            self.add("kill", victims)
        self.add("partition", [first], others)
        self.contend(others, self.fault_seconds(0))

    def evicted_holder(self):
        """The key of a held lock is deleted, perhaps where the holder cannot hear of it."""
        host, *others = self.up()
        self.hold(host, 6)
        if self.chance(0.5):
            self.add("partition", [host], others)
        if "old" not in self.kinds:
            self.add("evict", self.some(others), self.lock)
            self.add("evict", others[:1], "mutex")
        self.add("uninvited", self.lock)
        self.contend(others, self.fault_seconds())

    def partition(self):
        small, large = self.split()
        seconds = self.fault_seconds(0.6)
        self.hold(small[0], seconds)
        self.cut((small, large))
        self.contend(large, seconds)

    def hosts_return(self):
        """One host, several or half are cut off, together or each alone, and return."""
        hosts = self.up()
        half = len(hosts) // 2
        count = self.random.choice([1, self.random.randint(min(2, half), half), half])
        absent = hosts[:count]
        for group in [absent] if self.chance(0.7) else [[host] for host in absent]:
            self.add("partition", group, [host for host in hosts if host not in group])
        self.sleep(*self.random.choice([SHORT_SECONDS, ABSENCE_SECONDS]))
        self.add("heal")
        self.sleep(2, 4)

    def missed_death(self):
        """A host dies while another is down, or before it joins."""
        victim, absent, *_ = self.up()
        self.add(self.random.choice(["kill", "stop"]), [absent])
        self.add("kill", [victim])
        self.sleep(3, 6)
        self.add("start", [absent])
        self.sleep(0.5, 1)
        if joiners := self.new_hosts(self.random.randint(0, 1)):
            self.add("join", joiners)
        seconds = self.fault_seconds()
        self.sleep(seconds, seconds)

    def flapping(self):
        for _ in range(self.random.randint(3, 6)):
            self.cut()
            self.sleep(0.3, 1.5)
            self.add("heal")

    def lossy_network(self):
        self.add("loss", self.up(), self.random.choice([5, 20, 40]))
        for _ in range(2):
            self.sleep(1, 2)
            self.disturb()
        self.sleep(0.5, 1)

    def majority_returns_apart(self):
        """Hosts stop or crash, at once or in turn, and return without the lock holder."""
        small, large = self.split()
        seconds = self.fault_seconds(0.6)
        action = self.random.choice(["stop", "stop", "kill"])
        gap = self.random.choice([0, 0.3, 1] + [5] * (self.remaining() > 45))
        self.hold(small[0], seconds + gap * len(large))
        for hosts in [[host] for host in large] if gap else [large]:
            self.add(action, hosts)
            self.sleep(gap, gap)
        self.add("partition", small, large)
        self.add("start", large)
        self.contend(large, seconds)

    def minority_grows(self):
        small, large = self.split()
        joiners = self.new_hosts(len(large) - len(small) + 1)
        seconds = self.fault_seconds()
        self.hold(large[0], seconds + 3)
        self.add("partition", small + joiners, large)
        self.sleep(0.5, 3)
        if joiners:
            self.add("join", joiners)
        self.contend(small, seconds)

    def join_interrupted(self):
        """Faults strike while the voter list changes."""
        joiners = self.new_hosts(self.random.randint(1, 2))
        if joiners:
            self.add("join", joiners)
        self.mixture()

    def witness_changes_sides(self):
        """The only host that two successive majorities share crashes in between."""
        hosts = self.up()
        half = len(hosts) // 2
        witness, first, second = hosts[:1], hosts[1:half + 1], hosts[half + 1:]
        seconds = self.fault_seconds()
        self.add("partition", witness + first, second)
        self.sleep(1, 3)
        self.hold(first[0], seconds)
        self.add("kill", witness)
        self.add("heal")
        self.add("partition", first, witness + second)
        self.add("start", witness)
        self.contend(second, seconds + 1)

    def stranded_write(self):
        """A host with a wrong clock gets promises, but its large values do not get out."""
        host, *others = self.up()
        self.add("clock", [host], self.random.choice([60, 3600, 7200]))
        self.add("drop-large", [host])
        self.sleep(0.5, 1.5)
        self.add("partition", [host], others)
        if self.chance(0.5):
            self.add("kill", others)
            self.add("start", others)
        self.sleep(2, 4)
        self.step_clock([host])

    def paused_holder(self):
        host, *others = self.up()
        seconds = self.fault_seconds()
        self.hold(host, seconds)
        self.add("pause", [host] if self.chance(0.6) else self.some(others))
        self.contend(others, seconds)

    def restarts(self):
        """Some or all daemons reload, and then crash or stop, under a contended lock."""
        host, *others = self.up()
        self.hold(host, 4)
        self.contend(others, 0.2)
        for action in "reload", self.random.choice(["kill", "stop"]):
            self.add(action, self.up() if self.chance(0.5) else self.some(self.up()))
            self.sleep(0.2, 1.5)

    def wiped_disk(self):
        """The host may be the first one, which has no seeds, and may reach nobody."""
        wiped = self.schedule.hosts()[:1] if self.chance(0.4) else self.up()[:1]
        others = [host for host in self.up() if host not in wiped]
        seconds = self.fault_seconds()
        self.add("settle")
        self.add("hold", others[:1], self.lock, round(seconds + 2, 1))
        if is_alone := self.chance(0.5):
            self.add("partition", wiped, others)
        self.add("wipe", wiped)
        if not is_alone and self.chance(0.6):
            self.cut()
        self.contend(wiped, seconds)

    def half_broken_host(self):
        """One host works only in part, while up to two voters stop or crash."""
        missing = self.random.choice([0, 6, 7, 7]) - len(self.schedule.hosts())
        if joiners := self.new_hosts(missing):
            self.add("join", joiners)
        ranks = range(1, len(self.schedule.hosts()) + 1)
        # The first voter coordinates, so it is drawn more often.
        bad = 1 if self.chance(0.3) else self.random.choice(ranks)
        impairment = self.random.choice(IMPAIRMENTS)
        others = self.shuffled([rank for rank in ranks[:VOTER_COUNT_MAX] if rank != bad])
        end = self.schedule.duration() + (LOSS_SECONDS if "loss" in impairment else 13)
        self.add("settle")
        self.add("impair", bad, impairment)
        self.sleep(*self.random.choice([(0.1, 1), (3, 6), (11, 13)]))
        for rank in others[:self.random.choice([0, 1, 1, 2, 2] if len(ranks) > 5 else [0, 1, 1])]:
            self.add(self.random.choice(["stop-rank", "kill-rank"]), rank)
            self.sleep(*REPLACEMENT_SECONDS)
        if (rest := end - self.schedule.duration()) > 0:
            self.sleep(rest, rest)

    def degraded_host(self):
        """One host has a fault of any severity, and another may stop or crash meanwhile."""
        ranks = self.shuffled(range(1, len(self.schedule.hosts()) + 1))
        impairment = self.random.choice(sorted({*IMPAIRMENTS, *LEVELS}))
        level = [self.level(impairment)] if impairment in LEVELS else []
        self.add("settle")
        self.add("impair", ranks[0], impairment, *level)
        self.sleep(11, 16)
        if len(ranks) > 2 and self.chance(0.5):
            # Some of these episodes then have no departed holder as an excuse.
            if ranks[1] == 1:
                self.add("idle-rank", 1)
            self.add(self.random.choice(["stop-rank", "kill-rank"]), ranks[1])
        self.sleep(*REPLACEMENT_SECONDS)

    def mixture(self):
        for _ in range(self.random.randint(4, 8)):
            self.sleep(0.1, 1.2)
            self.disturb()
        self.sleep(0.5, 1)


EPISODES = [
    Generator.partition, Generator.flapping, Generator.lossy_network,
    Generator.majority_returns_apart, Generator.minority_grows, Generator.join_interrupted,
    Generator.witness_changes_sides, Generator.stranded_write, Generator.paused_holder,
    Generator.restarts, Generator.wiped_disk, Generator.mixture,
    Generator.hosts_return, Generator.hosts_return, Generator.missed_death,
    Generator.evicted_holder,
]

# A run that is shorter than this has no room for these.
LONG_RUN_SECONDS = 60
LONG_EPISODES = [Generator.half_broken_host, Generator.degraded_host] * 3

EPISODES_BY_NAME = {episode.__name__.replace("_", "-"): episode
                    for episode in EPISODES + LONG_EPISODES}


def generate(seed, seconds, only_episode=None):
    episodes = EPISODES + LONG_EPISODES * (seconds >= LONG_RUN_SECONDS)
    if only_episode:
        episodes = [EPISODES_BY_NAME[only_episode]]
    return Generator(seed, seconds, episodes).generate()
