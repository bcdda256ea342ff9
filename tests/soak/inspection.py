# SPDX-License-Identifier: MIT
"""Applies the checks to a running cluster."""

import time

import checks
import wear
from cluster import FATAL_LOG_LINE
from control import time_factor
from processes import Failure

# For the result of a step to reach all hosts. The status is then read only once.
SPREAD_SECONDS = 1

# For a write that has to wait for anti-entropy.
REPAIR_SECONDS = 30 * time_factor()


def check_ledger(fleet):
    acknowledged = dict(fleet.ledger.acknowledged)
    deadline = time.monotonic() + REPAIR_SECONDS
    for host in fleet.hosts():
        while (lost := checks.lost_writes(acknowledged, host.values(fleet.ledger.PREFIX))) \
                and time.monotonic() < deadline:
            time.sleep(0.2)
        fleet.report.violations("lost-write", host.name, lost)


def check_processes(fleet):
    for host, units in fleet.units.items():
        for process in [host.daemon, fleet.watcher.process, *units]:
            if process.poll() is not None:
                raise Failure(f"`{' '.join(process.args)}` exited with {process.returncode}")


def check_logs(directory, report):
    for log in directory.glob("*/*.log"):
        lines = log.read_text(errors="replace").splitlines()
        report.violations("crash", log, list(filter(FATAL_LOG_LINE.search, lines)))


def check_between_steps(fleet):
    time.sleep(SPREAD_SECONDS)
    check_processes(fleet)
    hosts = fleet.hosts()
    for host in hosts:
        fleet.report.violations("status", host.name, checks.bad_status(host.status(), len(hosts)))
        fleet.report.violations("revived-key", host.name, list(host.values("deleted/")))
        wear.verify(host, fleet.size)
    for lock in fleet.locks:
        lock.check(hosts[-1], fleet.report)
    check_ledger(fleet)
