#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""Waits for the lock KEY, and then does a step of work each second until it is stopped or lost.

Usage: lock.py KEY. No library is needed. A lock is a lease, and these rules keep it exclusive:

1. Keep the deadline on your own clock, counted from when the request was sent. The daemon may
   hang, and a response may be late.
2. Begin a step only if it ends before the deadline.
3. Pass the fencing token to whatever you write to, and have that reject a lower one than it has
   seen. No check in this process can cover a pause that comes just after it.
4. After a reload or restart of the daemon, resume the lock with its version, token and lease.
5. Write keys with `rumor set`, or on a second connection: mark the request as "awaited", and close
   that connection after a timeout. Otherwise a daemon that hangs runs it after the next holder's.
"""
import json
import os
import socket
import sys
import time
from typing import Any, Optional, TextIO

PATH = os.environ.get("RUMOR_SOCKET", "/run/rumord/control.sock")
LEASE_S = 10
STEP_S = 2  # the longest time that a step of work may take
RETRY_S = 0.2


class Refused(Exception):
    """An error response of the daemon."""

    def __init__(self, error: dict[str, Any]) -> None:
        super().__init__(error["message"])
        self.reason: str = error["data"]["reason"]


class LockLost(Exception):
    """Another client may soon have the lock."""


def now() -> float:
    # Unlike time.monotonic(), this clock runs while the host is suspended.
    return time.clock_gettime(time.CLOCK_BOOTTIME)


class Lock:
    def __init__(self, key: str) -> None:
        self.key = key
        self.token = 0
        self.version = ""
        self.deadline = 0.0
        self.daemon: Optional[socket.socket] = None
        self.lines: TextIO

    def disconnect(self) -> None:
        if self.daemon is not None:
            self.lines.close()
            self.daemon.close()
        self.daemon = None

    def call(self, method: str, timeout: float, **params: Any) -> dict[str, Any]:
        if self.daemon is None:
            self.daemon = socket.socket(socket.AF_UNIX)
            self.lines = self.daemon.makefile(encoding="utf-8")
            self.daemon.settimeout(timeout)
            self.daemon.connect(PATH)
        self.daemon.settimeout(timeout)
        request = {"jsonrpc": "2.0", "id": 1, "method": method,
                   "params": {"key": self.key, **params}}
        self.daemon.sendall(json.dumps(request).encode() + b"\n")
        # The notification kv.lost needs no handling: the next lock.check fails.
        for message in (json.loads(line) for line in self.lines if line.endswith("\n")):
            if "error" in message:
                raise Refused(message["error"])
            if "result" in message:
                return dict(message["result"])
        raise ConnectionResetError("the daemon has closed the connection")

    def extend(self, method: str, timeout: float, **params: Any) -> None:
        sent = now()
        result = self.call(method, timeout, **params)
        self.token, self.version = int(result["token"]), result["version"]
        self.deadline = sent + result["lease_ms"] / 1000

    def request(self, timeout: float, **params: Any) -> None:
        self.extend("lock.acquire", timeout, value=f"{socket.gethostname()} pid {os.getpid()}",
                    lease_ms=LEASE_S * 1000, grace_ms=STEP_S * 1000, **params)

    def acquire(self) -> None:
        while True:
            try:
                return self.request(10)
            except Refused as error:
                if error.reason not in ("held", "conflict", "unsettled", "left"):
                    raise
            except (ConnectionError, FileNotFoundError, TimeoutError):
                self.disconnect()
            time.sleep(RETRY_S)

    def confirm(self) -> None:
        """Returns if the lock is certain to last for one more step."""
        is_bound = True
        while (spare := self.deadline - STEP_S - now()) > 0:
            try:
                if is_bound:
                    self.extend("lock.check", spare)
                else:
                    self.request(spare, if_version=self.version, token=str(self.token))
                if self.deadline - STEP_S > now():
                    return
            except Refused as error:
                if error.reason not in ("unsettled", "left"):
                    break
            except (ConnectionError, FileNotFoundError):
                self.disconnect()
                is_bound = False
            except TimeoutError:
                break
            time.sleep(RETRY_S)
        raise LockLost(f"lost the lock {self.key}")

    def release(self) -> None:
        """Closing the connection would release it too, but without waiting for the handover."""
        self.call("lock.release", 10)


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit("usage: lock.py KEY")
    lock = Lock(sys.argv[1])
    try:
        lock.acquire()
        while True:
            lock.confirm()
            print(f"working with token {lock.token}", flush=True)
            time.sleep(1)
    except KeyboardInterrupt:
        if lock.token != 0:
            lock.release()


try:
    main()
except (LockLost, Refused, OSError) as failure:
    sys.exit(f"lock.py: {failure}")
