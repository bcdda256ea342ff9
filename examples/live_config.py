#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""A live dictionary of the keys with a prefix. Copy this file into an application:

    config = LiveConfig("app/")
    config.wait(30)
    port = int(config.get("app/port", "8080"))

A value is str, or bytes if it is binary. The last values stay while the daemon is away or has
lost its state. A server that forks must create the object in each worker, since it has a thread.

As a program, `live_config.py PREFIX` prints the dictionary after each change.
"""
from __future__ import annotations

import base64
import json
import logging
import os
import socket
import sys
import threading
import time
from typing import Any, Callable, Iterator, Mapping, Union

Value = Union[str, bytes]
log = logging.getLogger(__name__)


class LiveConfig(Mapping[str, Value]):
    def __init__(self, prefix: str, on_change: Callable[[LiveConfig], None] = lambda _: None):
        """Calls `on_change` on its own thread, first when the keys have been loaded."""
        self._prefix, self._on_change = prefix, on_change
        self._path = os.environ.get("RUMOR_SOCKET") or "/run/rumord/control.sock"
        self._values: dict[str, Value] = {}
        self._sources: dict[str, str] = {}  # the ID of the daemon state that last had each key
        self._loaded = threading.Event()
        self._problem = ""
        threading.Thread(target=self._run, daemon=True).start()

    def wait(self, seconds: float | None = None) -> None:
        """Blocks until the keys have been loaded."""
        if not self._loaded.wait(seconds):
            raise TimeoutError(self._problem or "rumord has not synced")

    def __getitem__(self, key: str) -> Value:
        return self._values[key]

    def __iter__(self) -> Iterator[str]:
        return iter(self.snapshot())

    def __len__(self) -> int:
        return len(self._values)

    def snapshot(self) -> dict[str, Value]:
        """Returns a copy. Loop over that, since a key can be deleted at any time."""
        return self._values.copy()

    def _run(self) -> None:
        while True:
            try:
                with socket.socket(socket.AF_UNIX) as daemon:
                    try:
                        daemon.connect(self._path)
                    except PermissionError:  # this user is not in the group rumord
                        daemon.connect(os.path.join(os.path.dirname(self._path), "ro.sock"))
                    daemon.settimeout(None)
                    self._follow(daemon)
            except (OSError, ValueError) as error:
                problem = f"cannot watch {self._prefix} at {self._path}: {error}"
                if problem != self._problem:
                    log.warning("%s; retrying", problem)
                self._problem = problem
            time.sleep(0.5)

    def _follow(self, daemon: socket.socket) -> None:
        """Returns when it is time to reconnect."""
        listed: dict[str, Value] = {}
        is_listing = True
        # Until the node has synced, it may lack keys.
        send(daemon, "cluster.wait", synced=True, timeout_ms=10000)
        for message in receive(daemon):
            if message.get("id") == "cluster.wait":
                send(daemon, "cluster.status")
            elif message.get("id") == "cluster.status":
                status = message["result"]
                state_id = status["node"]["state_id"]
                send(daemon, "kv.watch", prefix=self._prefix)
            elif message.get("method") == "kv.changed":
                values = listed if is_listing else self._values
                if self._apply(values, message["params"], state_id) and not is_listing:
                    self._notify()
            elif message.get("id") == "kv.watch":
                # A key that was not listed is gone, unless the node has lost its state.
                held = {key: value for key, value in self._values.items()
                        if key not in listed and not status["synced_from_peer"]
                        and self._sources.get(key, state_id) != state_id}
                old, self._values = self._values, {**held, **listed}
                self._sources = {key: self._sources[key] for key in self._values}
                is_listing, self._problem = False, ""
                if old != self._values or not self._loaded.is_set():
                    self._loaded.set()
                    self._notify()
                if held:
                    return  # and ask again, until the node has synced from a peer

    def _apply(self, values: dict[str, Value], change: dict[str, Any], state_id: str) -> bool:
        """Returns whether the value has changed."""
        key = change["key"]
        old = values.get(key)
        if change.get("gone"):
            values.pop(key, None)
            self._sources.pop(key, None)
        else:
            is_text = "value" in change
            values[key] = change["value"] if is_text else base64.b64decode(change["value_b64"])
            self._sources[key] = state_id
        return values.get(key) != old

    def _notify(self) -> None:
        try:
            self._on_change(self)
        except Exception:
            log.exception("on_change failed")


def send(daemon: socket.socket, method: str, **params: Any) -> None:
    request = {"jsonrpc": "2.0", "id": method, "method": method, "params": params}
    daemon.sendall(json.dumps(request).encode() + b"\n")


def receive(daemon: socket.socket) -> Iterator[dict[str, Any]]:
    with daemon.makefile("rb") as lines:
        for line in lines:
            if not line.endswith(b"\n"):  # the daemon was killed while it wrote
                return
            message = json.loads(line)
            if "error" in message:
                raise OSError(message["error"]["message"])
            yield message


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
