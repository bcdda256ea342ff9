# SPDX-License-Identifier: MIT
"""The clients that must not notice the operations: a lock holder and a service watcher."""

import subprocess

import checks
from control import HANG_SECONDS
from processes import Failure, in_background, kill, poll


class LockHolder:
    def __init__(self, host, lease):
        self.host = host
        self.lease = lease
        self.key = f"lock/{lease}"
        self.acquire()

    def acquire(self):
        self.process = self.host.spawn(
            "lock", "rumor", "lock", "--lease", self.lease, "--wait", "60s", self.key, "--",
            "sh", "-c", "echo held; exec cat", stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        if not self.process.stdout.readline():
            raise Failure(f"{self.host.name} cannot acquire {self.key}; see its lock.log")

    def check(self, other_host, report):
        """Acquires a lost lock again, so that the next step is checked too."""
        contender = other_host.spawn("lock", "rumor", "lock", self.key, "--", "true")
        contender.wait(HANG_SECONDS)
        report.violations("lock", self.key,
                          checks.lost_lock(self.process.poll(), contender.returncode))
        if self.process.returncode is not None:
            self.acquire()

    def close(self):
        self.process.stdin.close()
        kill(self.process)


class ServiceWatcher:
    """Checks every version of the file that `rumor service list --watch` keeps."""

    def __init__(self, host, report):
        self.host = host
        self.report = report
        self.serving = frozenset()
        self.listed = set()
        file = host.directory / "instances"
        self.process = host.spawn(
            "watcher", "rumor", "service", "list", "web", "--watch", "--allow-empty", "-o", file,
            "--", "sh", "-c", 'cat "$0"; echo', file, stdout=subprocess.PIPE)
        in_background(self.read)

    def read(self):
        for listed in checks.listings(self.process.stdout):
            self.listed = listed
            self.report.count("service listings")
            self.report.violations("service", self.host.name,
                                   checks.delisted(self.serving, self.listed))

    def expect(self, host):
        poll(lambda: host.name in self.listed, f"the instance on {host.name} is listed")
        self.serving |= {host.name}

    def excuse(self, host):
        self.serving -= {host.name}

    def close(self):
        kill(self.process)
