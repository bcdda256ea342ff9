# SPDX-License-Identifier: MIT
"""A lasting connection to a control socket."""

import json
import socket

from control import HANG_SECONDS, encode_request
from history import Event
from processes import Failure

# The responses to so many writes fit into the socket, so the daemon keeps reading.
PIPELINE_DEPTH = 500

# What a client gets while its daemon is down or reloads.
DISCONNECTED = (ConnectionError, FileNotFoundError, BlockingIOError)


class Refused(Failure):
    def __init__(self, error):
        super().__init__(error["message"])
        self.reason = error["data"]["reason"]


class Connection:
    def __init__(self, path, timeout=HANG_SECONDS):
        self.socket = socket.socket(socket.AF_UNIX)
        self.socket.settimeout(timeout)
        self.socket.connect(str(path))
        self.stream = self.socket.makefile("rb")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.stream.close()
        self.socket.close()

    def receive(self):
        """Returns the next result, and discards notifications."""
        for line in self.stream:
            if not line.endswith(b"\n"):
                break
            message = json.loads(line)
            if "error" in message:
                raise Refused(message["error"])
            if "result" in message:
                return Event(message["result"])
        raise ConnectionResetError("the daemon closed the connection")

    def call(self, method, **params):
        self.socket.sendall(encode_request(1, method, params))
        return self.receive()

    def repeat(self, count, method, **params):
        """Pipelines `count` requests, with their number in place of each # in the parameters."""
        template = encode_request(1, method, params)
        for first in range(0, count, PIPELINE_DEPTH):
            numbers = range(first, min(first + PIPELINE_DEPTH, count))
            self.socket.sendall(b"".join(template.replace(b"#", b"%d" % n) for n in numbers))
            for _ in numbers:
                if b'"result"' not in (line := self.stream.readline()):
                    raise Failure(f"{method} failed: {line.decode()}")

    def values(self, prefix):
        values, cursor = {}, {}
        while True:
            page = self.call("kv.list", prefix=prefix, **cursor)
            values.update((item["key"], item["value"]) for item in page["items"])
            if not page.next:
                return values
            cursor = {"after": page.next}
