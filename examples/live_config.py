#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""A live dictionary of the keys with a prefix. Copy this file into an application:

    config = LiveConfig("app/")
    config.wait(30)
    port = int(config.get("app/port", "8080"))

A value is str, or bytes if it is binary. The last values stay while the daemon is away or has
lost its state. The object and its thread last until the process exits.

Changes appear together once no key has changed for `debounce` seconds, or at the latest after ten
times as long. So an import is normally seen whole, but a slow one is not: keys arrive in any order.
Use snapshot() to read several keys from one state.

A forked child, such as a worker of `gunicorn --preload`, starts with its parent's values, and after
half a second follows changes on its own connection. uWSGI needs `--enable-threads --lazy-apps`.

As a program, `live_config.py PREFIX` prints the dictionary after each change.
"""
from __future__ import annotations

import base64
import contextlib
import json
import logging
import os
import socket
import sys
import threading
import time
from typing import Any, Callable, Iterator, Mapping, Union

Value = Union[str, bytes]
DEBOUNCE_COUNT_MAX = 10
READ_SIZE = 256 * 1024
RECONNECT_SECONDS = 0.5
log = logging.getLogger(__name__)


class LiveConfig(Mapping[str, Value]):
    def __init__(self, prefix: str, on_change: Callable[[LiveConfig], None] = lambda _: None,
                 debounce: float = 0.2):
        """Calls `on_change` on its own thread, first when the keys have been loaded.

        Forked children call it too, except for those that `on_change` itself has forked.
        """
        self._prefix, self._on_change, self._debounce = prefix, on_change, debounce
        self._path = os.environ.get("RUMOR_SOCKET") or "/run/rumord/control.sock"
        self._values: dict[str, Value] = {}  # what the application sees; replaced, never modified
        self._latest: dict[str, Value] = {}  # what the daemon has reported
        self._handled: dict[str, Value] | None = None  # what on_change has last finished with
        self._deadline: float | None = None  # for publishing, if there are changes
        self._sources: dict[str, str] = {}  # the ID of the daemon state that last had each key
        self._loaded = threading.Event()
        self._problem = ""
        self._socket: socket.socket | None = None
        self._thread: threading.Thread | None = None
        self._pid = os.getpid()
        # First, since on_change may fork before this method returns.
        os.register_at_fork(after_in_child=self._resume_in_child)
        self._start(0)

    def wait(self, seconds: float | None = None) -> None:
        """Blocks until the keys have been loaded."""
        is_endless = seconds is None or seconds >= threading.TIMEOUT_MAX
        if not self._loaded.wait(None if is_endless else seconds):
            raise TimeoutError(self._problem or "rumord has not synced")

    def __getitem__(self, key: str) -> Value:
        return self._current()[key]

    def __iter__(self) -> Iterator[str]:
        return iter(self.snapshot())

    def __len__(self) -> int:
        return len(self._current())

    def snapshot(self) -> dict[str, Value]:
        """Returns a copy. Loop over that, since a key can be deleted at any time."""
        return self._current().copy()

    def _current(self) -> dict[str, Value]:
        if os.getpid() != self._pid:
            raise RuntimeError("this process was forked without Python's hooks, so its keys would "
                               "never change; give uWSGI --enable-threads --lazy-apps")
        return self._values

    def _start(self, delay: float) -> None:
        self._thread = threading.Thread(target=self._run, args=(os.getpid(), delay), daemon=True)
        self._thread.start()

    def _resume_in_child(self) -> None:
        self._pid = os.getpid()
        caller = sys._getframe().f_back
        if caller and caller.f_globals.get("__name__") == "subprocess":
            return  # only a preexec_fn runs here, and a thread would make unshare() fail
        if self._socket:
            self._socket.close()  # only this process's descriptor; the parent stays connected
        if threading.current_thread() is self._thread:
            self._on_change = lambda _: None  # or each change would double the processes
        # The parent's thread may have held the event's lock, or a part of a change.
        was_loaded, self._loaded = self._loaded.is_set(), threading.Event()
        if was_loaded:
            self._loaded.set()
        self._deadline = None
        # Meanwhile the child can execute a program, close all files or change its user.
        self._start(RECONNECT_SECONDS)

    def _run(self, pid: int, delay: float) -> None:
        time.sleep(delay)
        while os.getpid() == pid:
            try:
                with socket.socket(socket.AF_UNIX) as daemon:
                    self._socket = daemon
                    try:
                        daemon.connect(self._path)
                    except PermissionError:  # 0.7 requires the group rumord
                        daemon.connect(os.path.join(os.path.dirname(self._path), "ro.sock"))
                    self._follow(daemon)
            except (OSError, ValueError) as error:
                if os.getpid() != pid:
                    break
                problem = f"cannot watch {self._prefix} at {self._path}: {error}"
                if problem != self._problem:
                    log.warning("%s; retrying", problem)
                self._problem = problem
            if self._deadline is not None:
                self._publish()
            time.sleep(RECONNECT_SECONDS)
        # This thread has survived a fork, in on_change or as a greenlet, and has been replaced.
        # Under gevent, its exit would raise KeyError.
        threading.Event().wait()

    def _follow(self, daemon: socket.socket) -> None:
        """Returns when it is time to reconnect."""
        listed: dict[str, Value] = {}
        is_listing = True
        # Until the node has synced, it may lack keys.
        send(daemon, "cluster.wait", synced=True, timeout_ms=10000)
        for message in self._receive(daemon):
            if message.get("id") == "cluster.wait":
                send(daemon, "cluster.status")
            elif message.get("id") == "cluster.status":
                status = message["result"]
                state_id = status["node"]["state_id"]
                send(daemon, "kv.watch", prefix=self._prefix)
            elif message.get("method") == "kv.changed":
                self._apply(listed if is_listing else self._latest, message["params"], state_id)
                if not is_listing:
                    self._note_change()
            elif message.get("id") == "kv.watch":
                # A key that was not listed is gone, unless the node has lost its state.
                held = {key: value for key, value in self._latest.items()
                        if key not in listed and not status["synced_from_peer"]
                        and self._sources.get(key, state_id) != state_id}
                self._latest = {**held, **listed}
                self._sources = {key: self._sources[key] for key in self._latest}
                is_listing = False
                if self._loaded.is_set():
                    self._note_change()
                else:
                    self._publish()
                if held:  # ask again, until the node has synced from a peer
                    raise OSError("rumord has lost its state; keeping the keys that it lacks")
                self._problem = ""

    def _receive(self, daemon: socket.socket) -> Iterator[dict[str, Any]]:
        """Drops an unfinished line, which a daemon leaves if it is killed."""
        unfinished = b""
        while True:
            chunk = self._read(daemon)
            if not chunk:
                return
            *lines, unfinished = (unfinished + chunk).split(b"\n")
            for message in map(json.loads, lines):
                if "error" in message:
                    raise OSError(message["error"]["message"])
                yield message

    def _read(self, daemon: socket.socket) -> bytes:
        """Waits for data, and meanwhile publishes the changes when they are due."""
        if self._deadline is not None:
            timeout = min(self._debounce, self._deadline - time.monotonic())
            if timeout > 0:
                daemon.settimeout(timeout)
                with contextlib.suppress(socket.timeout):
                    return daemon.recv(READ_SIZE)
            self._publish()
        daemon.settimeout(None)
        return daemon.recv(READ_SIZE)

    def _apply(self, values: dict[str, Value], change: dict[str, Any], state_id: str) -> None:
        key = change["key"]
        if change.get("gone"):
            values.pop(key, None)
            self._sources.pop(key, None)
        else:
            is_text = "value" in change
            values[key] = change["value"] if is_text else base64.b64decode(change["value_b64"])
            self._sources[key] = state_id

    def _note_change(self) -> None:
        if self._deadline is None:
            self._deadline = time.monotonic() + DEBOUNCE_COUNT_MAX * self._debounce

    def _publish(self) -> None:
        self._deadline = None
        if self._loaded.is_set() and self._handled == self._values == self._latest:
            return
        self._values = self._latest.copy()
        self._loaded.set()
        try:
            self._on_change(self)
        except Exception:
            log.exception("on_change failed")
        self._handled = self._values


def send(daemon: socket.socket, method: str, **params: Any) -> None:
    request = {"jsonrpc": "2.0", "id": method, "method": method, "params": params}
    daemon.sendall(json.dumps(request).encode() + b"\n")


def show(config: LiveConfig) -> None:
    try:
        print(json.dumps(config.snapshot(), default=list), flush=True)
    except BrokenPipeError:
        os._exit(0)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit("usage: live_config.py PREFIX")
    LiveConfig(sys.argv[1], show)
    threading.Event().wait()
