# SPDX-License-Identifier: MIT
"""The steps from `impair` to `repair`, and the clients that try the quorum meanwhile.

A schedule cannot know who will vote, so it names these hosts by rank: first the voters in the
order of their list, and then the spares. The history has their names.
"""

import random
import threading

from cluster import wait_until
from control import call
from history import Event
from lock_client import LockClient
from schedule import level_of

# Each host has a key and a lock of its own, and all share one more of each.
TRIAL_KEY = "trial/key/"
TRIAL_LOCK = "trial/lock/"
SHARED = "shared"
TIMEOUT_SECONDS = 5

# A host that has only just become deaf cannot know that, and may reserve a lock.
ONSET_SECONDS = 2

# Words of tests/system/broken.c.
DISK_FAULTS = {"full-disk": "write", "hung-disk": "hang", "slow-disk": "slow {level}"}

# As a share of the longest. At the default level, some stalls end before the host is declared
# dead, and others after.
STALL_SHARES = (1 / 8, 1)
AWAKE_SECONDS = (0.2, 1.5)


def quorum_of(host):
    """Empty if the daemon is down."""
    return Event(call(host, "cluster.status").quorum or {})


def voter_names(quorum):
    return [voter["name"] for voter in quorum.voters or []]


class HalfBrokenHost:
    def __init__(self, experiment):
        self.experiment = experiment
        self.cluster = experiment.cluster
        self.ranking = []
        self.bad_host = None
        self.staller = None
        self.idle_hosts = set()
        self.attempting = {}  # by host: held during each attempt at a lock
        self.repaired = threading.Event()

    # --- clients ---

    def write(self, host):
        self.experiment.register_client(host).perform(
            "set", "kv.set", TRIAL_KEY + random.choice([host, SHARED]),
            f"{host}-{self.experiment.recorder.now()}",
            wait="majority", timeout_ms=1000 * TIMEOUT_SECONDS)

    def lock(self, host):
        experiment = self.experiment
        client = LockClient(host, experiment.programs.rumor, experiment.recorder, random,
                            self.repaired, varies_lease=False)
        name = SHARED if host == self.bad_host else random.choice([host, SHARED])
        with self.attempting[host]:
            if host not in self.idle_hosts:
                client.hold(TRIAL_LOCK + name, 1, TIMEOUT_SECONDS, 0)

    def observe(self, host):
        if quorum := quorum_of(host):
            self.experiment.recorder.record(
                "quorum", host=host, epoch=quorum.epoch, voters=voter_names(quorum),
                available=quorum.available, tolerated=quorum.tolerated_failures,
                lossy=[voter["name"] for voter in quorum.voters or []
                       if voter.get("impairment") == "packet-loss"])

    def repeat(self, repaired, delay_seconds, pause_seconds, action, host):
        repaired.wait(delay_seconds)
        while not repaired.is_set():
            action(host)
            repaired.wait(random.uniform(0, 2 * pause_seconds))

    def start_clients(self):
        self.idle_hosts = set()
        self.attempting = {host: threading.Lock() for host in self.ranking}
        for host in self.ranking:
            delay = ONSET_SECONDS if host == self.bad_host else 0
            for pause, action in (0.5, self.observe), (0.5, self.write), (1.5, self.lock):
                self.experiment.spawn(self.repeat, self.repaired, delay, pause, action, host)

    # --- faults ---

    def stall(self, hosts, longest_ms):
        recorder = self.experiment.recorder
        while not self.repaired.is_set():
            self.cluster.pause(hosts)
            begin = recorder.now()
            self.repaired.wait(random.uniform(*STALL_SHARES) * longest_ms / 1000)
            recorder.record("stall", begin=begin, host=hosts[0])
            self.cluster.resume(hosts)
            self.repaired.wait(random.uniform(*AWAKE_SECONDS))

    def begin_fault(self, hosts, impairment, level):
        if impairment == "stalls":
            self.staller = threading.Thread(target=self.stall, args=(hosts, level), daemon=True)
            self.staller.start()
        elif impairment in DISK_FAULTS:
            self.cluster.disk(hosts[0], DISK_FAULTS[impairment].format(level=level))
        else:
            self.experiment.network.impair(hosts[0], impairment, level)

    def end_fault(self, hosts):
        self.repaired.set()
        if self.staller:
            self.staller.join()
        self.cluster.disk(hosts[0], "")
        self.experiment.network.heal()

    def is_at_rest(self):
        """Whether the quorum has recovered from all earlier faults."""
        quorums = [quorum_of(host) for host in self.cluster.hosts]
        return all(quorum.epoch == quorums[0].epoch and not quorum.changing
                   and not quorum.lock_wait_ms
                   and all(voter["state"] == "present" for voter in quorum.voters or [])
                   for quorum in quorums)

    # --- actions of a schedule ---

    def impair(self, rank, impairment, level=None):
        wait_until(self.is_at_rest, "all hosts have the same voters, and these are present")
        voters = voter_names(quorum_of(self.cluster.hosts[0]))
        self.ranking = voters + [host for host in self.cluster.hosts if host not in voters]
        self.bad_host = self.ranking[rank - 1]
        self.repaired = threading.Event()
        lossy = {member["name"] for host in self.cluster.hosts
                 for member in call(host, "member.list").get("items", []) if member.get("lossy")}
        self.experiment.perform("impair", self.begin_fault, [self.bad_host], impairment,
                                level_of(impairment, level))
        self.experiment.recorder.record("lossy", hosts=sorted(lossy))
        self.start_clients()

    def idle(self, rank):
        host = self.ranking[rank - 1]
        with self.attempting[host]:
            self.idle_hosts.add(host)

    def stop(self, rank):
        self.experiment.perform("stop", self.cluster.stop, [self.ranking[rank - 1]])

    def kill(self, rank):
        self.experiment.kill([self.ranking[rank - 1]])

    def repair(self):
        self.experiment.perform("repair", self.end_fault, [self.bad_host])
        if down := [host for host in self.ranking if host not in self.cluster.daemons]:
            self.experiment.perform("start", self.cluster.start, down)
