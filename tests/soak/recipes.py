# SPDX-License-Identifier: MIT
"""The recipes of the guides, timed. Each takes a fleet."""

import os
import time
from datetime import datetime, timezone

from inspection import check_between_steps, check_ledger
from processes import Failure, poll
from writers import write_durably

REVERTED_KEY_COUNT = 100
RELEASE_FILE_COUNT = 20


def upgrade(fleet):
    fleet.rumord = fleet.programs.rumord
    for host in fleet.hosts():
        fleet.report.say(host.name)
        host.install(fleet.rumord)
        with fleet.report.timing("upgrade a host"):
            host.rumor("reload")
        if not os.path.samefile(f"/proc/{host.daemon.pid}/exe", fleet.rumord):
            raise Failure(f"{host.name} still runs the last release")
        fleet.await_voters()
        check_between_steps(fleet)


def reload(fleet):
    host = fleet.choose_voter()
    with fleet.report.timing("reload a voter"):
        host.rumor("reload")


def add(fleet):
    with fleet.report.timing("add a host"):
        host = fleet.add_host()
    fleet.start_units(host)


def take_out_of_service(fleet, host):
    """Its last write has no time to spread."""
    fleet.stop_writers(host)
    fleet.stop_units(host)
    write_durably(host, fleet.ledger, durable=True)


def decommission(fleet):
    """Adds the successor first."""
    add(fleet)
    check_between_steps(fleet)
    host = fleet.choose_voter(for_removal=True)
    take_out_of_service(fleet, host)
    with fleet.report.timing("decommission a voter"):
        host.rumor("leave")
        host.await_exit()
        host.erase()
        fleet.first.rumor("forget", "--safe", host.name)
        fleet.await_voters()


def reboot(fleet):
    """The host stays down until a spare has taken its vote, as in a real reboot."""
    host = fleet.choose_voter()
    take_out_of_service(fleet, host)
    with fleet.report.timing("reboot: stop a voter, until it is replaced"):
        host.stop()
        fleet.await_voters()
    with fleet.report.timing("reboot: start it, until it is synced"):
        host.start()
        host.rumor("wait", "--synced", "--members", 2)
    fleet.start_units(host)
    fleet.await_voters()


def replace(fleet):
    """The disk is lost too, which only a quorum write is promised to survive at once."""
    host = fleet.choose_voter(for_removal=True)
    fleet.stop_writers(host)
    check_ledger(fleet)
    write_durably(host, fleet.ledger, wait="majority")
    fleet.crash(host)
    host.erase()

    def is_dead():
        members = fleet.first.call("member.list", state="dead")["items"]
        return any(member["name"] == host.name for member in members)

    with fleet.report.timing("replace: detect a voter's crash"):
        poll(is_dead, f"{host.name} is dead")
    with fleet.report.timing("replace: forget it, and add a host"):
        fleet.first.rumor("forget", "--safe", host.name)
        successor = fleet.add_host()
        fleet.await_voters()
    fleet.start_units(successor)


def cluster_keys(host):
    """The newest is first."""
    return host.call("keys.list")["items"]


def rotate(fleet):
    """Also ends the grace period, or departed members would let old keys pile up."""
    hosts = fleet.hosts()
    old = cluster_keys(fleet.first)[0]["number"]

    def has_switched(host):
        key = cluster_keys(host)[0]
        return key["number"] > old and key["best"]

    with fleet.report.timing("rotate the cluster key"):
        fleet.first.rumor("keys", "rotate")
        poll(lambda: all(map(has_switched, hosts)), "all hosts use the new key")
    poll(lambda: all(cluster_keys(host)[0]["members"] >= len(hosts) for host in hosts),
         "all hosts have heard each other with the new key")
    for host in hosts:
        host.rumor("keys", "remove", old, statuses=(0, 1))


def backup(fleet):
    file = fleet.directory / "rumord.dump"
    with fleet.report.timing("back up"):
        fleet.first.rumor("dump", "-o", file)
    if (count := file.read_bytes().count(b'"key":"data/')) != fleet.size.keys:
        raise Failure(f"{file} has {count} of the {fleet.size.keys} keys under data/")
    file.unlink()


def revert(fleet):
    with fleet.first.connect() as connection:
        connection.repeat(REVERTED_KEY_COUNT, "kv.set", key="app/#", value=f"{time.time()} #")
        wanted = connection.values("app/")
        time.sleep(0.1)
        moment = datetime.now(timezone.utc).isoformat(timespec="milliseconds")
        time.sleep(0.1)
        connection.repeat(REVERTED_KEY_COUNT, "kv.set", key="app/#", value="wrong")
        connection.repeat(REVERTED_KEY_COUNT // 10, "kv.delete", key="app/#")
    with fleet.report.timing(f"revert {REVERTED_KEY_COUNT} keys"):
        fleet.first.rumor("revert", "--prefix", "app/", "--to", moment)
    poll(lambda: all(host.values("app/") == wanted for host in fleet.hosts()),
         "all hosts have the reverted values")


def contents(directory):
    return {file.name: file.read_text() for file in directory.glob("*.conf")}


def release(fleet):
    source = fleet.directory / "release"
    source.mkdir(exist_ok=True)
    for number in range(RELEASE_FILE_COUNT):
        (source / f"{number}.conf").write_text(os.urandom(1000).hex())
    with fleet.report.timing("push a release"):
        fleet.first.rumor("release", "push", "app", source)
    for host in fleet.hosts():
        if contents(host.directory / "app") != contents(source):
            raise Failure(f"the push succeeded, but {host.name} has other files")
