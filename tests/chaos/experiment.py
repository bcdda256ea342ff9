# SPDX-License-Identifier: MIT
"""One run: executes a schedule under load, lets the cluster recover, and records it all.

It runs as a program in new network, mount and PID namespaces, which end with it.
"""

import itertools
import json
import random
import subprocess
import sys
import threading
import time
import traceback
from pathlib import Path

import schedule
from canary_client import CANARY, CanaryClient
from cluster import Cluster, wait_until
from control import Hang, call
from half_broken import HalfBrokenHost
from history import Event, Recorder
from lock_client import LockClient
from network import Network
from register_client import COUNTER, REGISTER, RegisterClient
from service_client import ServiceClient
from watch_client import watch_forever

# Clients act at multiples of this, so that they collide although their rate is low.
TICK_SECONDS = 0.25

# How long the cluster must have been whole for the voter list to be complete.
SETTLE_SECONDS = 4

SCHEDULED_LOCK_WAIT_SECONDS = 22

# Longer than 0.7 looks for a cluster before it starts one.
UNINVITED_WAIT_SECONDS = 7

# An uninitialized host must not delay its crash for long.
LAST_WRITE_TIMEOUT_MS = 500

PACKET_SAMPLE_SECONDS = 0.5

# The limit of each.
LOCKS = {"mutex": 1, "semaphore": 2}


class Experiment:
    def __init__(self, directory, programs):
        self.schedule = schedule.parse((directory / "schedule").read_text())
        self.programs = programs
        self.recorder = Recorder(directory / "history")
        self.network = Network(self.schedule.named_hosts())
        self.cluster = Cluster(programs, directory, self.recorder)
        self.stopping = threading.Event()
        self.threads = []
        self.last_writes = []
        self.uninvited_numbers = itertools.count(1)
        self.half_broken = HalfBrokenHost(self)

    # --- clients ---

    def guarded(self, function, *arguments):
        try:
            function(*arguments)
        except Hang as hang:
            self.recorder.problem("progress", str(hang))
        except Exception:
            self.recorder.problem("harness", traceback.format_exc())

    def spawn(self, function, *arguments):
        thread = threading.Thread(target=self.guarded, args=(function, *arguments), daemon=True)
        self.threads.append(thread)
        thread.start()

    def join_threads(self):
        while self.threads:
            self.threads.pop().join()

    def register_client(self, host):
        return RegisterClient(host, self.recorder, random.Random())

    def lock_client(self, host):
        return LockClient(host, self.programs.rumor, self.recorder, random.Random(),
                          self.stopping, varies_lease=True)

    def repeat(self, probability, action):
        while not self.stopping.wait(TICK_SECONDS - time.monotonic() % TICK_SECONDS):
            if random.random() < probability:
                action()

    def use_lock(self, host, key, limit):
        seconds = random.uniform(0.1, 0.4) if limit == 1 else random.uniform(0.5, 3)
        self.lock_client(host).hold(key, limit, 2, seconds)

    def start_clients(self, hosts):
        for host in hosts:
            # Not among self.threads, since it also watches the recovery.
            threading.Thread(target=self.guarded, args=(watch_forever, host, self.recorder),
                             daemon=True).start()
            self.spawn(self.repeat, 0.6, self.register_client(host).use_register)
            self.spawn(self.repeat, 0.6, self.register_client(host).increment)
            for lock in LOCKS.items():
                self.spawn(self.repeat, 0.15, lambda h=host, k=lock: self.use_lock(h, *k))
            CanaryClient(self, host).start()
            ServiceClient(self, host).start()

    def count_packets(self):
        while not self.stopping.wait(PACKET_SAMPLE_SECONDS):
            self.recorder.record("received", begin=self.recorder.now(),
                                 packets=self.network.received_packets())

    # --- actions of a schedule ---

    def create(self, hosts):
        self.cluster.install(hosts)
        self.cluster.bootstrap()
        self.recorder.record("setup", programs=self.programs)
        self.settle()
        self.spawn(self.count_packets)
        self.start_clients(hosts)

    def bootstrap(self, hosts):
        """The clients are there before the cluster, and faults may follow at once."""
        self.cluster.install(hosts)
        self.recorder.record("setup", programs=self.programs)
        self.spawn(self.count_packets)
        self.start_clients(hosts)
        self.cluster.bootstrap()

    def kill(self, hosts):
        """A plain write directly precedes each crash. recover() looks for it on all hosts."""
        for host in set(hosts) - self.cluster.paused_hosts - self.cluster.old_hosts:
            self.last_writes.append(f"{CANARY}last-write/{len(self.last_writes)}")
            self.register_client(host).perform("set", "kv.set", self.last_writes[-1], host,
                                               timeout_ms=LAST_WRITE_TIMEOUT_MS)
        self.perform("kill", self.cluster.kill, hosts)

    def evict(self, hosts, key):
        for host in hosts:
            self.spawn(lambda h=host: call(h, "kv.delete", key=key))

    def try_uninvited(self, name, key):
        with self.cluster.uninvited(name):
            if self.lock_client(name).hold(key, 1, UNINVITED_WAIT_SECONDS, 1).first:
                self.recorder.problem("lock-overlap", f"the uninvited host {name} granted {key}")

    def uninvited(self, key):
        self.spawn(self.try_uninvited, f"u{next(self.uninvited_numbers)}", key)

    def join(self, hosts):
        self.cluster.join(hosts)
        self.start_clients(hosts)

    def hold(self, hosts, key, seconds):
        for host in hosts:
            self.spawn(self.lock_client(host).hold, key, 1, SCHEDULED_LOCK_WAIT_SECONDS,
                       seconds)

    def forget(self, hosts):
        for host in hosts:
            self.spawn(self.cluster.forget_dead, host)

    def settle(self):
        whole_since = None

        def has_stayed_whole():
            nonlocal whole_since
            now = time.monotonic()
            whole_since = (whole_since or now) if self.cluster.is_whole() else None
            return whole_since and now - whole_since >= SETTLE_SECONDS

        wait_until(self.cluster.is_whole, "the cluster is whole")
        self.await_write(self.cluster.hosts[0], "settle")
        wait_until(has_stayed_whole, "the cluster stays whole")

    def perform(self, action, function, *arguments):
        begin = self.recorder.now()
        function(*arguments)
        self.recorder.record("step", begin=begin, action=action, arguments=arguments)

    def execute(self, step):
        network, cluster = self.network, self.cluster
        actions = {
            "cluster": self.create, "bootstrap": self.bootstrap, "join": self.join,
            "hold": self.hold, "evict": self.evict, "uninvited": self.uninvited,
            "settle": self.settle, "sleep": time.sleep,
            "configure": cluster.configure, "forget": self.forget,
            "start": cluster.start, "stop": cluster.stop,
            "pause": cluster.pause, "resume": cluster.resume, "reload": cluster.reload,
            "wipe": cluster.wipe, "clock": cluster.clock,
            "partition": network.partition, "one-way": network.one_way, "loss": network.loss,
            "drop-large": network.drop_large, "heal": network.heal,
        }
        # These record their steps themselves, with hosts instead of ranks.
        recording = {"impair": self.half_broken.impair, "repair": self.half_broken.repair,
                     "stop-rank": self.half_broken.stop, "kill-rank": self.half_broken.kill,
                     "idle-rank": self.half_broken.idle, "kill": self.kill}
        if step.action in recording:
            recording[step.action](*step.arguments)
        else:
            self.perform(step.action, actions[step.action], *step.arguments)

    # --- recovery ---

    def await_write(self, host, key):
        client = self.register_client(host)
        wait_until(lambda: client.set(key).outcome == "ok", f"{host} can write {key}")

    def await_lock(self, host, key, limit):
        client = self.lock_client(host)
        wait_until(lambda: client.hold(key, limit, 5, 0).status == 0, f"{host} gets {key}")

    def read_everywhere(self, keys):
        wait_until(self.cluster.agrees, "all hosts agree")
        for key in keys:
            reads = [self.register_client(host).read_converged(key)
                     for host in self.cluster.hosts]
            self.recorder.record("final", key=key, reads=reads)

    def recover(self):
        self.recorder.record("healed")
        self.stopping.set()
        for host in self.cluster.hosts:
            self.spawn(self.await_write, host, f"recovery/{host}")
            for lock in LOCKS.items():
                self.spawn(self.await_lock, host, *lock)
        self.join_threads()
        self.read_everywhere([REGISTER, COUNTER, *self.last_writes])
        for host in self.cluster.hosts:
            self.await_write(host, REGISTER)
        self.recorder.record("recovered")

    def run_schedule(self):
        for step in self.schedule.steps:
            self.execute(step)
            if self.cluster.has_crashed():
                return
        self.recover()
        self.cluster.stop(self.cluster.hosts)

    def run(self):
        self.guarded(self.run_schedule)
        self.cluster.has_crashed()
        self.cluster.scan_logs()


if __name__ == "__main__":
    subprocess.run(["mount", "-t", "tmpfs", "tmpfs", "/run"], check=True)
    Experiment(Path(sys.argv[1]), Event(json.loads(sys.argv[2]))).run()
