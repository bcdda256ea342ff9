# SPDX-License-Identifier: MIT
"""A client that gives its host a fact and an ephemeral key, and records what it sees of others."""

import json
import socket
import time

from control import encode_request, socket_path

FACT = "presence"
EPHEMERAL_PREFIX = "presence/"
RETRY_SECONDS = 0.05

# A wiped host has a duplicate name until its former identity is dead.
TRANSIENT_ERRORS = {"timeout", "not_ready", "busy", "left", "duplicate"}


class WatchClient:
    """Lasts for one connection, as its ephemeral key does."""

    def __init__(self, host, recorder, connection, stream):
        self.host = host
        self.recorder = recorder
        self.connection = connection
        self.stream = stream
        self.states = {}  # by name and node ID: a wiped host has several IDs
        self.visible = set()

    def note(self, subject, item, is_visible):
        if subject != self.host and is_visible != ((subject, item) in self.visible):
            self.visible ^= {(subject, item)}
            self.recorder.record("view", host=self.host, subject=subject, item=item,
                                 visible=is_visible)

    def note_member(self, member):
        states = self.states.setdefault(member["name"], {})
        states[member["id"]] = member.get("state")
        self.note(member["name"], "member", bool({"alive", "suspect"} & set(states.values())))

    def note_key(self, key, is_visible):
        if key.startswith("@"):
            self.note(key[1:].partition("/")[0], "fact", is_visible)
        else:
            self.note(key.removeprefix(EPHEMERAL_PREFIX), "ephemeral", is_visible)

    def receive(self):
        line = self.stream.readline()
        if not line.endswith(b"\n"):
            raise ConnectionResetError
        message = json.loads(line)
        if message.get("method") == "member.changed":
            self.note_member(message["params"]["member"])
        elif message.get("method") == "kv.changed":
            self.note_key(message["params"]["key"], not message["params"].get("gone"))
        return message

    def call(self, request_id, method, **params):
        """Repeats the request until it succeeds, or the daemon closes the connection."""
        while True:
            self.connection.sendall(encode_request(request_id, method, params))
            while "id" not in (response := self.receive()):
                pass
            if "error" not in response:
                return
            if response["error"]["data"]["reason"] not in TRANSIENT_ERRORS:
                raise RuntimeError(f"{method} on {self.host}: {response['error']}")
            time.sleep(RETRY_SECONDS)

    def run(self):
        self.call(1, "cluster.wait", synced=True)
        self.call(2, "kv.set", key=f"@{self.host}/{FACT}", value="up")
        self.call(3, "kv.set", key=EPHEMERAL_PREFIX + self.host, value="up", ephemeral=True)
        try:
            self.call(4, "member.watch")
            self.call(5, "kv.watch", fact=FACT)
            self.call(6, "kv.watch", prefix=EPHEMERAL_PREFIX)
            self.recorder.record("watch", host=self.host, open=True)
            while True:
                self.receive()
        finally:
            self.recorder.record("watch", host=self.host, open=False)


def watch_forever(host, recorder):
    while True:
        with socket.socket(socket.AF_UNIX) as connection, connection.makefile("rb") as stream:
            try:
                connection.connect(socket_path(host))
                WatchClient(host, recorder, connection, stream).run()
            except (FileNotFoundError, ConnectionError):
                time.sleep(RETRY_SECONDS)
