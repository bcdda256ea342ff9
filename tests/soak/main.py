# SPDX-License-Identifier: MIT
"""Operates a worn cluster of real daemons, and compares it with a fresh one.

Exits with 0 if there is no violation, 1 if there is one, and 2 if it cannot run.
"""

import argparse
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
import traceback
from pathlib import Path

import everyday
import loopback
import recipes
import wear
from checks import LEVELLING_SECONDS
from fleet import Fleet
from inspection import check_between_steps, check_logs
from processes import Failure
from programs import Programs
from report import Report, table
from resources import Resources

OPERATIONS = {operation.__name__: operation for operation in [
    recipes.upgrade, everyday.commands, everyday.idle, recipes.backup, recipes.revert,
    recipes.release, recipes.rotate, recipes.reload, recipes.reboot, recipes.replace,
    recipes.decommission, everyday.busy]}


def operation_names(text):
    for name in text.split(","):
        if name not in OPERATIONS:
            raise argparse.ArgumentTypeError(f"'{name}' is not one of {', '.join(OPERATIONS)}")
    return text.split(",")


def parse_options():
    parser = argparse.ArgumentParser(prog="tests/soak/run", description=__doc__)
    add = parser.add_argument
    add("--time", type=int, default=1800, help="seconds after which no further round begins")
    add("--scale", type=float, default=1, help="factor for the keys, the wear and idle clients")
    add("--only", type=operation_names, default=list(OPERATIONS), metavar="NAME,...",
        help=f"the operations of a round, out of {', '.join(OPERATIONS)}")
    add("--baseline", type=int, default=3, metavar="ROUNDS", help="rounds on the fresh cluster")
    add("--hold", action="store_true", help="only keep the worn cluster running for --time")
    add("--no-writes", action="store_true", help="leave the worn cluster idle")
    add("--build", type=Path, default=os.environ.get("builddir", "."), help="build directory")
    add("--output", type=Path, default="soak", help="directory for the results")
    return parser.parse_args()


def perform(fleet, names):
    for name in names:
        fleet.report.step = name
        begin = time.monotonic()
        OPERATIONS[name](fleet)
        fleet.report.say(f"took {time.monotonic() - begin:.1f} s")
        check_between_steps(fleet)


def prepare_rounds(fleet, options):
    """Returns the operations that can be repeated."""
    check_between_steps(fleet)
    if "upgrade" in options.only:
        perform(fleet, ["upgrade"])
    # With these clients, seven daemons of an earlier release can overload a small machine.
    fleet.connect_idle_clients()
    # The manual does not promise that so short a lease survives a reload of its own host.
    fleet.hold_lock("5s")
    return [name for name in options.only if name != "upgrade"]


def baseline(fleet, options):
    names = prepare_rounds(fleet, options) * options.baseline
    resources = Resources(fleet)
    # The cluster is no longer fresh after the writes.
    perform(fleet, sorted(names, key=lambda name: name == "busy"))
    resources.measure()


def soak(fleet, options):
    deadline = time.monotonic() + options.time
    fleet.is_writing = not options.no_writes
    names = prepare_rounds(fleet, options)
    resources = Resources(fleet)
    while names:
        perform(fleet, names)
        fleet.report.count("rounds")
        if time.monotonic() > deadline:
            break
    fleet.report.step = "end"
    resources.measure()
    if names and options.time >= LEVELLING_SECONDS:
        resources.check()
    else:
        fleet.report.say(f"NOT TESTED in under {LEVELLING_SECONDS} s: memory and disk level off")


def hold(fleet, options):
    def toggle_writes(*_):
        fleet.is_writing = not fleet.is_writing

    fleet.is_writing = not options.no_writes
    fleet.connect_idle_clients()
    signal.signal(signal.SIGUSR1, toggle_writes)
    fleet.report.step = "hold"
    fleet.report.say(f"ready; to pid {os.getpid()}, SIGUSR1 toggles the writes and SIGTERM ends")
    Resources(fleet)
    time.sleep(options.time)


def operate(fleet, plan, options):
    report = fleet.report
    threading.excepthook = lambda failure: report.violation(
        "harness", "".join(traceback.format_exception(failure.exc_value)))
    with fleet:
        try:
            fleet.create()
            for host in fleet.hosts():
                report.say(f"{host.name} pid {host.daemon.pid} socket {host.socket}")
            plan(fleet, options)
        except (Failure, OSError, subprocess.TimeoutExpired) as error:
            report.violation("failed-step", error)
    check_logs(fleet.directory, report)
    if not report.violated:
        for state in fleet.directory.glob("*/state"):
            shutil.rmtree(state)


def run(options):
    options.output.mkdir(parents=True, exist_ok=True)
    directory = Path(tempfile.mkdtemp(prefix="", dir=options.output)).resolve()
    programs = Programs(options.build.resolve(), directory / "bin",
                        needs_release="upgrade" in options.only and not options.hold)
    loopback.prepare()
    size = wear.scaled(options.scale)
    fresh, worn = Report("fresh"), Report("worn")
    if options.baseline and not options.hold:
        unworn = size._replace(tombstones=0, departed=0, idle_clients=0)
        operate(Fleet(directory / "fresh", programs, unworn, fresh), baseline, options)
    operate(Fleet(directory / "worn", programs, size, worn), hold if options.hold else soak,
            options)
    violated = fresh.violated + worn.violated
    counts = ", ".join(f"{count:,} {what}" for what, count in worn.counts.items())
    text = "\n".join([table(fresh.measurements, worn.measurements), "", *violated,
                      f"{'FAILED' if violated else 'passed'} {directory}: {counts}"])
    (directory / "report.md").write_text(text + "\n")
    print("\n" + text)
    return not violated


def main():
    # Exit at once: the kernel then ends the children.
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    options = parse_options()
    try:
        return 0 if run(options) else 1
    except (OSError, subprocess.CalledProcessError) as error:
        print(f"tests/soak/run: {error}", file=sys.stderr)
        return 2


if __name__ == "__main__":
    sys.exit(main())
