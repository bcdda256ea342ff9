# SPDX-License-Identifier: MIT
"""The fixture: a cluster with its applications, either worn and busy or fresh and idle."""

import itertools
import threading
from contextlib import ExitStack, contextmanager

import loopback
import wear
from checks import Ledger
from control import HANG_SECONDS
from host import Host
from idle_clients import stay_connected
from processes import in_background, kill, poll
from witnesses import LockHolder, ServiceWatcher
from writers import Writers

HOST_COUNT = 7
VOTER_COUNT = 5
ROUND_TRIP_MS = 20


class Fleet(ExitStack):
    """Leaving its context ends all its processes.

    Two hosts are only ever reloaded. `first` holds the locks and runs the operator's commands,
    and `second` watches the service.
    """

    def __init__(self, directory, programs, size, report):
        super().__init__()
        self.directory = directory
        self.programs = programs
        self.size = size
        self.report = report
        self.rumord = programs.first_rumord  # for new hosts
        self.numbers = itertools.count(1)
        self.units = {}  # the processes of each host in service
        self.writers = {}
        self.locks = []
        self.ledger = Ledger()
        self.is_writing = False
        self.ending = threading.Event()
        self.first = self.second = self.watcher = None

    def create(self):
        self.report.say(f"{self.size}")
        self.enter_context(loopback.round_trip(ROUND_TRIP_MS))
        hosts = [self.new_host() for _ in range(HOST_COUNT)]
        self.first, self.second = hosts[:2]
        wear.found_cluster(hosts, self.size, self.programs)
        self.watcher = ServiceWatcher(self.second, self.report)
        for host in hosts:
            self.start_units(host)
        self.await_voters()
        self.hold_lock("15s")

    def connect_idle_clients(self):
        for number in range(self.size.idle_clients):
            in_background(stay_connected, number, self)

    def __exit__(self, *exception):
        self.ending.set()
        self.is_writing = False
        for witness in filter(None, [self.watcher, *self.locks]):
            witness.close()
        for writers in self.writers.values():
            writers.stop()
        return super().__exit__(*exception)

    def hosts(self):
        return list(self.units)

    def new_host(self):
        host = Host(next(self.numbers), self.directory, self.programs, self.rumord)
        self.callback(lambda: host.daemon and kill(host.daemon))
        return host

    def add_host(self):
        host = self.new_host()
        host.start()
        host.rumor("accept", stdin=self.first.rumor("invite"))
        wear.set_facts(host)
        return host

    def hold_lock(self, lease):
        self.locks.append(LockHolder(self.first, lease))

    def start_units(self, host):
        self.units[host] = [
            host.spawn("registrar", "rumor", "service", "register", "web", "--port", 80),
            host.spawn("follower", "rumor", "release", "follow", "app", host.directory / "app")]
        for unit in self.units[host]:
            self.callback(kill, unit)
        self.writers[host] = Writers(host, self)
        self.watcher.expect(host)

    def stop_writers(self, host):
        self.writers.pop(host).stop()

    def stop_units(self, host):
        self.watcher.excuse(host)
        for unit in self.units.pop(host):
            unit.terminate()
            unit.wait(HANG_SECONDS)

    def crash(self, host):
        self.watcher.excuse(host)
        for process in [host.daemon, *self.units.pop(host)]:
            kill(process)

    @contextmanager
    def writing(self, is_writing):
        was_writing, self.is_writing = self.is_writing, is_writing
        yield
        self.is_writing = was_writing

    def voters(self):
        """Those that are present and in service."""
        names = {voter["name"] for voter in self.first.status().quorum["voters"]
                 if voter["state"] == "present"}
        return [host for host in self.hosts() if host.name in names]

    def await_voters(self):
        poll(lambda: len(self.voters()) == VOTER_COUNT, f"{VOTER_COUNT} voters are present")

    def choose_voter(self, for_removal=False):
        """Removals take the newest, to keep the hosts that have seen the members depart."""
        self.await_voters()
        voters = [host for host in self.voters() if host not in (self.first, self.second)]
        chosen = (max if for_removal else min)(voters, key=lambda host: host.number)
        self.report.say(chosen.name)
        return chosen
