# SPDX-License-Identifier: MIT
"""The daemons of a run, and the faults that strike them."""

import base64
import contextlib
import os
import re
import shutil
import signal
import subprocess
import time

from control import HANG_SECONDS, Hang, call, socket_path
from network import address

FATAL_LOG_LINE = re.compile(r"Sanitizer|runtime error:|[Aa]ssertion")

# Without this, a new or wiped host of 0.7 that reaches nobody starts a second cluster.
NO_BOOTSTRAP = ["--set", "cluster.bootstrap=never"]


def wait_until(condition, what):
    """Returns the first true result of the condition."""
    deadline = time.monotonic() + HANG_SECONDS
    pause = 0.02
    while not (result := condition()):
        if time.monotonic() > deadline:
            raise Hang(f"waited {HANG_SECONDS} s in vain until {what}")
        time.sleep(pause)
        pause = min(2 * pause, 0.25)
    return result


def replace_file(path, line):
    with open(f"{path}.new", "w") as file:
        print(line, file=file)
    os.rename(f"{path}.new", path)


class Cluster:
    def __init__(self, programs, directory, recorder):
        self.programs = programs
        self.directory = directory
        self.recorder = recorder
        self.hosts = []
        self.daemons = {}
        self.kinds = {}  # for the next start
        self.old_hosts = set()
        self.paused_hosts = set()
        os.mkdir("/run/chaos")
        with open(os.open("/run/chaos/key", os.O_WRONLY | os.O_CREAT, 0o600), "wb") as key:
            key.write(base64.b64encode(os.urandom(32)) + b"\n")
        with open("/run/chaos/rumord.conf", "w") as conf:
            conf.write('security { key_file = "/run/chaos/key" }\n')
        self.command = [programs.rumord, "--config", "/run/chaos/rumord.conf"]

    def is_old(self, host):
        """Whether its next start is one of a release."""
        return self.kinds.get(host) == "old" or self.programs.rumord == self.programs.old_rumord

    def launch(self, host, options):
        environment = dict(os.environ, LD_PRELOAD=f"{self.programs.skew} {self.programs.broken}",
                           SKEW_FILE=f"/run/chaos/{host}.skew",
                           BROKEN_FILE=f"/run/chaos/{host}.disk")
        kind = self.kinds.get(host, "auto")
        command = self.command
        if kind == "old":
            command = [self.programs.old_rumord, *command[1:]]
        elif kind != "auto":
            command = [*command, "--set", f"node.voter={kind}"]
        self.old_hosts.discard(host)
        if self.is_old(host):
            self.old_hosts.add(host)
            options = options + NO_BOOTSTRAP
        with open(self.directory / f"{host}.log", "a") as log:
            print(f"--- started at {self.recorder.now():.3f}", file=log, flush=True)
            self.daemons[host] = subprocess.Popen(
                ["nsenter", f"--net=/run/netns/{host}", *command, "--name", host,
                 "--bind", f"{address(host)}:7117", "--control", socket_path(host),
                 "--state-dir", self.directory / host, *options],
                env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def await_responses(self, hosts):
        for host in hosts:
            wait_until(lambda: self.daemons[host].poll() is not None
                       or not call(host, "server.info").error, f"{host} responds")

    def reap(self, host, expected_status):
        try:
            status = self.daemons.pop(host).wait(HANG_SECONDS)
        except subprocess.TimeoutExpired:
            raise Hang(f"{host} did not exit in {HANG_SECONDS} s") from None
        if status != expected_status:
            self.recorder.problem("crash", f"{host} exited with status {status}")

    def send(self, hosts, number):
        for host in hosts:
            self.daemons[host].send_signal(number)

    # --- observations ---

    def has_crashed(self):
        """Records each daemon that has exited by itself."""
        crashed = [host for host, daemon in self.daemons.items() if daemon.poll() is not None]
        for host in crashed:
            self.reap(host, None)
        return bool(crashed)

    def scan_logs(self):
        for host in self.hosts:
            with open(self.directory / f"{host}.log", errors="replace") as log:
                for line in filter(FATAL_LOG_LINE.search, log):
                    self.recorder.problem("crash", f"{host} logged: {line.strip()}")

    def is_whole(self):
        """Whether every host is synced and sees all hosts alive."""
        statuses = (call(host, "cluster.status") for host in self.hosts)
        return all(status.synced and status.members["alive"] == len(self.hosts)
                   for status in statuses)

    def agrees(self):
        fingerprints = {call(host, "cluster.status").fingerprint for host in self.hosts}
        return len(fingerprints) == 1 and self.is_whole()

    # --- actions of a schedule ---

    def install(self, hosts):
        """Starts the first daemons, which wait for a cluster."""
        self.hosts.append(hosts[0])
        self.launch(hosts[0], [])
        self.await_responses(hosts[:1])
        self.join(hosts[1:])

    def bootstrap(self):
        result = call(self.hosts[0], "cluster.bootstrap")
        if not result.bootstrapped:
            self.recorder.problem("error", f"{self.hosts[0]} did not bootstrap: {result}")

    @contextlib.contextmanager
    def uninvited(self, name):
        """Runs a daemon with a cluster key of its own and no seeds, on the router's loopback."""
        with open(self.directory / f"{name}.log", "a") as log:
            daemon = subprocess.Popen(
                [self.programs.rumord, "--config", "/dev/null", "--name", name,
                 "--bind", f"127.0.0.1:{7117 + int(name[1:])}", "--control", socket_path(name),
                 "--state-dir", f"/run/chaos/{name}"],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        with daemon:
            try:
                wait_until(lambda: not call(name, "server.info").error, f"{name} responds")
                yield
            finally:
                daemon.terminate()

    def configure(self, hosts, kind):
        self.kinds.update(dict.fromkeys(hosts, kind))

    def forget_dead(self, host):
        for member in call(host, "member.list", state="dead").get("items", []):
            call(host, "member.forget", node=member["id"], safe=True)

    def join(self, hosts):
        self.hosts += hosts
        self.start(hosts)

    def start(self, hosts):
        for host in hosts:
            seeds = [f"--join={address(seed)}:7117" for seed in self.hosts if seed != host]
            self.launch(host, seeds)
        self.await_responses(hosts)

    def stop(self, hosts):
        self.send(hosts, signal.SIGTERM)
        for host in hosts:
            self.reap(host, 0)

    def kill(self, hosts):
        self.send(hosts, signal.SIGKILL)
        self.paused_hosts -= set(hosts)
        for host in hosts:
            self.reap(host, -signal.SIGKILL)

    def pause(self, hosts):
        self.send(hosts, signal.SIGSTOP)
        self.paused_hosts |= set(hosts)

    def resume(self, hosts):
        self.send(hosts, signal.SIGCONT)
        self.paused_hosts -= set(hosts)

    def reload(self, hosts):
        for host in hosts:
            result = call(host, "server.reload", until_closed=True)
            if not result.taken:
                self.recorder.problem("error", f"{host} did not reload: {result}")
        self.await_responses(hosts)

    def wipe(self, hosts):
        self.kill(hosts)
        for host in hosts:
            shutil.rmtree(self.directory / host)
        if hosts == self.hosts[:1]:
            # As after its installation, it has no seeds.
            self.launch(hosts[0], [])
            self.await_responses(hosts)
        else:
            self.start(hosts)

    def clock(self, hosts, offset_seconds):
        for host in hosts:
            replace_file(f"/run/chaos/{host}.skew", offset_seconds)

    def disk(self, host, fault):
        """The fault is a word of tests/system/broken.c, or empty for none."""
        replace_file(f"/run/chaos/{host}.disk", fault)
