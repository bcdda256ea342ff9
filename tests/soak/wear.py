# SPDX-License-Identifier: MIT
"""What a year leaves behind."""

import itertools
import json
import shutil
from collections import namedtuple
from concurrent.futures import ThreadPoolExecutor

from control import HANG_SECONDS
from host import Host
from processes import Failure, poll

Size = namedtuple("Size", "keys tombstones departed idle_clients busy_keys")
FULL_SIZE = Size(keys=100_000, tombstones=500_000, departed=1000, idle_clients=200, busy_keys=2000)

VALUE = "v" * 100
FIRST_DEPARTED_NUMBER = 10_000
CONCURRENT_VISITORS = 12
BATCH_SIZE = 10_000
STATUS_KEY_TTL_MS = 4 * 86_400_000

# What a host needs until its cluster is bootstrapped. 0.7 would do that by itself.
Waiting = namedtuple("Waiting", "options params forget_options")
WAITING = Waiting([], {"wait": "local"}, ["--force"])
WAITING_0_7 = Waiting(["--set", "cluster.bootstrap=never"], {}, [])


def scaled(factor):
    return Size(*(max(1, round(count * factor)) for count in FULL_SIZE))


def set_facts(host):
    for name, value in [("role", "web"), ("app/version", "1.0"), ("address", host.ip)]:
        host.call("kv.set", key=f"@self/{name}", value=value)


def add_data(host, size):
    with host.connect() as connection:
        for first in range(0, size.tombstones, BATCH_SIZE):
            key, count = f"deleted/{first}/#", min(BATCH_SIZE, size.tombstones - first)
            connection.repeat(count, "kv.set", key=key, value="x")
            connection.repeat(count, "kv.delete", key=key)
        connection.repeat(size.keys, "kv.set", key="data/#", value=VALUE)
        connection.repeat(size.busy_keys, "kv.set", key="busy/#", value=VALUE)


def visit(visitor, seed, waiting):
    """The daemon leaves before its registrar, so the instance stays known as unreachable."""
    visitor.start("--join", f"{seed.ip}:7117", "--set", f"security.key_file={seed.state}/key",
                  *waiting.options, "--set", "node.voter=never", has_disk=False)
    instance = json.dumps({"address": visitor.ip, "port": 80})
    key = f"service/web/{visitor.name}"
    with visitor.connect() as connection:
        connection.call("cluster.wait", members=2)
        set_facts(visitor)
        connection.call("kv.set", key=f"{key}/80", value=instance, ephemeral=True)
        connection.call("kv.set", key=f"{key}:80", value=instance, ttl_ms=STATUS_KEY_TTL_MS,
                        **waiting.params)
        poll(lambda: seed.call("kv.list", prefix=f"{key}:80", **waiting.params)["items"],
             f"{seed.name} has the instance of {visitor.name}")
        visitor.stop()


def forget_dead(hosts, waiting):
    """A visitor dies instead of leaving if its last message reaches none of these hosts."""
    def is_quiet(host):
        members = host.status().members
        return members["alive"] == len(hosts) and not members["suspect"]

    poll(lambda: all(map(is_quiet, hosts)), "all visitors are gone")
    for host in hosts:
        for member in host.call("member.list", state="dead")["items"]:
            print(f"{host.name} saw {member['name']} die instead of leave, and forgets it")
            host.rumor("forget", *waiting.forget_options, member["id"], statuses=(0, 1))


def add_departed(hosts, count, programs, waiting):
    directory = hosts[0].directory.parent / "gone"
    numbers = itertools.count(FIRST_DEPARTED_NUMBER)
    while (lacking := count - min(host.status().members["left"] for host in hosts)) > 0:
        visitors = [Host(next(numbers), directory, programs, programs.first_rumord)
                    for _ in range(lacking)]
        with ThreadPoolExecutor(CONCURRENT_VISITORS) as pool:
            list(pool.map(visit, visitors, itertools.cycle(hosts), itertools.repeat(waiting)))
        forget_dead(hosts, waiting)
        shutil.rmtree(directory)


def found_cluster(hosts, size, programs):
    """Starts the hosts, in the order that gives all of them the wear at the least cost.

    No sync copies departed members, so these visit all hosts, while there is no data to fetch.
    Only a host's first sync copies the tombstones, so the cluster is bootstrapped last.
    """
    first, *others = hosts
    waiting = WAITING if programs.first_rumord == programs.rumord else WAITING_0_7
    join = ["--join", f"{first.ip}:7117", *waiting.options]
    first.start(*waiting.options)
    for host in others:
        host.state.mkdir(mode=0o700)
        shutil.copy(first.state / "key", host.state)
        host.start(*join)
    for host in hosts:
        host.rumor("wait", "--members", len(hosts))
        set_facts(host)
    add_departed(hosts, size.departed, programs, waiting)
    for host in others:
        host.stop()
    first.rumor("bootstrap")
    add_data(first, size)
    for host in others:
        host.start(*join)
    for host in others:
        host.rumor("wait", "--synced", "--timeout", f"{HANG_SECONDS}s")
        if (count := host.status().members["left"]) < size.departed:
            raise Failure(f"{host.name} knows only {count} departed members")


def verify(host, size):
    """A host without the wear would pass every check."""
    status = host.status()
    for what, count, wanted in [("keys", status["keys"], size.keys),
                                ("tombstones", status.tombstones, size.tombstones)]:
        if count < wanted:
            raise Failure(f"{host.name} has {count} {what} instead of {wanted}")
