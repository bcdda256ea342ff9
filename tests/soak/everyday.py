# SPDX-License-Identifier: MIT
"""What a cluster costs while nobody changes its hosts. Each measurement takes a fleet."""

import time

from writers import TTL_SECONDS_MAX

COMMANDS = [
    "status",
    "members",
    "metrics",
    "service list web",
    "get data/0",
    "facts role",
    "set --durable everyday x",
    "set --wait majority everyday y",
    "history everyday",
    "lock lock/everyday -- true",
]
REPEAT_COUNT = 3
LOAD_SECONDS = 8


def commands(fleet):
    for command in COMMANDS * REPEAT_COUNT:
        with fleet.report.timing(f"`rumor {command}`"):
            fleet.first.rumor(*command.split())


def sent_bytes(host):
    traffic = host.status().traffic
    return traffic["datagram_bytes_out"] + traffic["stream_bytes_out"]


def measure_load(fleet, condition):
    hosts = fleet.hosts()
    sent = -sum(map(sent_bytes, hosts))
    cpu = -sum(host.cpu_seconds() for host in hosts)
    time.sleep(LOAD_SECONDS)
    cpu += sum(host.cpu_seconds() for host in hosts)
    sent += sum(map(sent_bytes, hosts))
    host_seconds = len(hosts) * LOAD_SECONDS
    fleet.report.measure(f"CPU of a daemon, {condition}", "ms/s", 1000 * cpu / host_seconds)
    fleet.report.measure(f"traffic of a daemon, {condition}", "B/s", sent / host_seconds)


def idle(fleet):
    with fleet.writing(False):
        time.sleep(TTL_SECONDS_MAX + 1)
        measure_load(fleet, "idle")


def busy(fleet):
    with fleet.writing(True):
        measure_load(fleet, "with the writes")
