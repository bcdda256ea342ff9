# SPDX-License-Identifier: MIT
"""Runs a program under `rumor lock`, and records when it was certainly running.

The program echoes its input. An echo proves that it ran at some time after the line was sent
and before the echo was received, however the processes were scheduled.
"""

import select
import subprocess
import tempfile
import time

from control import HANG_SECONDS, Hang, call, socket_path

ECHO_INTERVAL_SECONDS = 0.05

PROGRAM = """
trap "$0" TERM
echo "${RUMOR_LOCK_SLOT-1}:${RUMOR_LOCK_TOKEN-}"
while read -r line; do echo "$line"; done
"""

# On SIGTERM the program exits with 0, as servers do, or goes on until it is killed.
TERM_HANDLERS = ["exit 0", "trap '' TERM; echo SIGTERM; exec cat"]

LEASE_OPTIONS = [[], ["--lease", "5s"], ["--lease", "5s"], ["--lease", "8s"]]


class LockClient:
    def __init__(self, host, rumor, recorder, random, stopping, varies_lease):
        self.host = host
        self.rumor = rumor
        self.recorder = recorder
        self.random = random
        self.stopping = stopping
        self.leases = LEASE_OPTIONS if varies_lease else [[]]

    def hold(self, key, limit, wait_seconds, hold_seconds, uses_data=True):
        """Returns the recorded event, which has `first` if the program ran."""
        command = [self.rumor, "--socket", socket_path(self.host), "--timeout", "5s", "lock",
                   "--wait", f"{wait_seconds}s", *(["--limit", str(limit)] * (limit > 1)),
                   *self.random.choice(self.leases), key,
                   "--", "sh", "-c", PROGRAM, self.random.choice(TERM_HANDLERS)]
        event = {"begin": self.recorder.now(), "host": self.host, "key": key, "limit": limit}
        with tempfile.TemporaryFile(dir="/run/chaos") as errors:
            process = subprocess.Popen(command, bufsize=0, stdin=subprocess.PIPE,
                                       stdout=subprocess.PIPE, stderr=errors)
            # The output stays open to the end, since the program may still write on SIGTERM.
            with process.stdout:
                with process.stdin:
                    if greeting := self.receive(process):
                        slot, token = greeting.strip().split(":")
                        event.update(first=self.recorder.now(), slot=int(slot),
                                     token=token or None)
                        self.accompany(process, event, hold_seconds, uses_data)
                try:
                    status = process.wait(HANG_SECONDS)
                except subprocess.TimeoutExpired:
                    raise Hang(f"rumor lock {key} on {self.host} did not exit") from None
            errors.seek(0)
            stderr = errors.read().decode(errors="replace").strip()
        return self.recorder.record("hold", **event, status=status, stderr=stderr or None)

    def receive(self, process):
        """Returns a line, or nothing if the program has ended or has never started."""
        if not select.select([process.stdout], [], [], HANG_SECONDS)[0]:
            raise Hang(f"rumor lock on {self.host} or its program hangs")
        return process.stdout.readline().decode()

    def echoes(self, process, event):
        """Returns whether the program is still running."""
        sent = self.recorder.now()
        try:
            process.stdin.write(f"{sent}\n".encode())
            # The signal may have swallowed the line, so its echo is not awaited then.
            while (line := self.receive(process)) not in (f"{sent}\n", "SIGTERM\n", ""):
                pass
        except BrokenPipeError:
            line = ""
        event.update({"last": sent} if line == f"{sent}\n" else {"lost": True})
        return line != ""

    def accompany(self, process, event, hold_seconds, uses_data):
        """Follows the program until its time is over, or until it is stopped."""
        if not self.echoes(process, event):
            return
        if uses_data:
            self.use_data(event)
        while self.echoes(process, event) and not self.stopping.is_set() \
                and self.recorder.now() < event["first"] + hold_seconds:
            time.sleep(ECHO_INTERVAL_SECONDS)

    def use_data(self, event):
        """Reads and writes the key that the lock protects, without a quorum."""
        key = f"data/{event['key']}/{event['slot']}"
        seen = call(self.host, "kv.get", key=key)
        if seen.error in (None, "not_found"):
            event["saw"] = seen.version or ""
        event["wrote"] = call(self.host, "kv.set", key=key, value=self.host).version
