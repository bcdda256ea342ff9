# SPDX-License-Identifier: MIT
"""What a year leaves behind."""

import itertools
import json
import shutil
from collections import namedtuple
from concurrent.futures import ThreadPoolExecutor

from host import Host
from processes import Failure, poll

Size = namedtuple("Size", "keys tombstones departed idle_clients busy_keys")
FULL_SIZE = Size(keys=100_000, tombstones=500_000, departed=1000, idle_clients=200, busy_keys=2000)

VALUE = "v" * 100
FIRST_DEPARTED_NUMBER = 10_000
CONCURRENT_VISITORS = 12
BATCH_SIZE = 10_000
STATUS_KEY_TTL_MS = 4 * 86_400_000


def scaled(factor):
    return Size(*(max(1, round(count * factor)) for count in FULL_SIZE))


def set_facts(host):
    for name, value in [("role", "web"), ("app/version", "1.0"), ("address", host.ip)]:
        host.call("kv.set", key=f"@self/{name}", value=value)


def write_everywhere(host, count, method, **params):
    with host.connect() as connection:
        connection.repeat(count, method, **params)
        connection.call("cluster.wait", converged=True)


def add_keys(host, size):
    write_everywhere(host, size.keys, "kv.set", key="data/#", value=VALUE)
    write_everywhere(host, size.busy_keys, "kv.set", key="busy/#", value=VALUE)


def add_tombstones(host, count):
    for first in range(0, count, BATCH_SIZE):
        key, batch_size = f"deleted/{first}/#", min(BATCH_SIZE, count - first)
        write_everywhere(host, batch_size, "kv.set", key=key, value="x")
        write_everywhere(host, batch_size, "kv.delete", key=key)


def visit(visitor, seed):
    """The daemon leaves before its registrar, so the instance stays known as unreachable."""
    visitor.start("--join", f"{seed.ip}:7117", "--set", f"security.key_file={seed.state}/key",
                  "--set", "cluster.bootstrap=never", "--set", "node.voter=never", has_disk=False)
    instance = json.dumps({"address": visitor.ip, "port": 80})
    key = f"service/web/{visitor.name}"
    with visitor.connect() as connection:
        connection.call("cluster.wait", synced=True)
        set_facts(visitor)
        connection.call("kv.set", key=f"{key}/80", value=instance, ephemeral=True)
        connection.call("kv.set", key=f"{key}:80", value=instance, ttl_ms=STATUS_KEY_TTL_MS)
        seed.call("cluster.wait", key=f"{key}:80")
        visitor.stop()


def forget_dead(hosts):
    """A visitor dies instead of leaving if it told only others that were leaving too."""
    def is_quiet(host):
        members = host.status().members
        return members["alive"] == len(hosts) and not members["suspect"]

    poll(lambda: all(map(is_quiet, hosts)), "all visitors are gone")
    for host in hosts:
        for member in host.call("member.list", state="dead")["items"]:
            host.rumor("forget", member["id"], statuses=(0, 1))


def add_departed(hosts, count, programs):
    """Only the present hosts get them: a sync does not copy departed members."""
    directory = hosts[0].directory.parent / "gone"
    numbers = itertools.count(FIRST_DEPARTED_NUMBER)
    while (lacking := count - min(host.status().members["left"] for host in hosts)) > 0:
        visitors = [Host(next(numbers), directory, programs, programs.first_rumord)
                    for _ in range(lacking)]
        with ThreadPoolExecutor(CONCURRENT_VISITORS) as pool:
            list(pool.map(visit, visitors, itertools.cycle(hosts)))
        forget_dead(hosts)
        shutil.rmtree(directory)


def verify(host, size):
    """A host without the wear would pass every check."""
    status = host.status()
    for what, count, wanted in [("keys", status["keys"], size.keys),
                                ("tombstones", status.tombstones, size.tombstones)]:
        if count < wanted:
            raise Failure(f"{host.name} has {count} {what} instead of {wanted}")
