# SPDX-License-Identifier: MIT
"""The applications that write on a host."""

import random
import threading
import time
from contextlib import suppress

from connection import DISCONNECTED, Refused
from processes import in_background
from wear import VALUE

# In the whole cluster.
PLAIN_WRITES_PER_SECOND = 196
DURABLE_WRITES_PER_SECOND = 4

TTL_SECONDS_MAX = 4


def write_durably(client, ledger, **mode):
    key, number = ledger.next_write()
    client.call("kv.set", key=key, value=str(number), **mode)
    ledger.acknowledge(key, number)


class Writers:
    """They pause while `fleet.is_writing` is false."""

    def __init__(self, host, fleet):
        self.host = host
        self.fleet = fleet
        self.random = random.Random(host.name)
        self.stopping = threading.Event()
        self.threads = [in_background(self.run, self.plain_write, PLAIN_WRITES_PER_SECOND),
                        in_background(self.run, self.durable_write, DURABLE_WRITES_PER_SECOND)]

    def stop(self):
        self.stopping.set()
        for thread in self.threads:
            thread.join()

    def plain_write(self, connection):
        number = self.random.randrange(self.fleet.size.busy_keys)
        value = f"{self.random.getrandbits(64):0{len(VALUE)}}"
        choice = self.random.random()
        if choice < 0.2:
            connection.call("kv.set", key=f"login/{number}", value=value,
                            ttl_ms=self.random.randint(1000, 1000 * TTL_SECONDS_MAX))
            return
        if choice < 0.4:
            try:
                connection.call("kv.delete", key=f"busy/{number}")
                return
            except Refused as error:
                if error.reason != "not_found":
                    raise
        connection.call("kv.set", key=f"busy/{number}", value=value)

    def durable_write(self, connection):
        mode = self.random.choice([{"durable": True}, {"wait": "majority"}])
        write_durably(connection, self.fleet.ledger, **mode)

    def attempt(self, write, connection):
        try:
            write(connection)
            self.fleet.report.count("acknowledged writes")
        except Refused as error:
            if error.reason in ("timeout", "unsettled", "unknown"):
                self.fleet.report.count("writes that timed out")
                self.fleet.report.say(f"a write on {self.host.name} timed out: {error}")
            else:
                self.fleet.report.violation("refused-write", f"{self.host.name}: {error}")

    def run(self, write, cluster_rate):
        while not self.stopping.wait(0.1):
            with suppress(*DISCONNECTED), self.host.connect() as connection:
                due = time.monotonic()
                while not self.stopping.wait(due - time.monotonic()):
                    if self.fleet.is_writing:
                        self.attempt(write, connection)
                    due += self.random.expovariate(cluster_rate / len(self.fleet.hosts()))
