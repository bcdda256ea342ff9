# SPDX-License-Identifier: MIT
"""Clients that stay connected, and wait for things that the writes do not concern."""

from contextlib import suppress

from connection import DISCONNECTED, Connection, Refused

DAY_MS = 86_400_000


def request_of(number):
    kinds = [
        ("server.info", {}),
        ("kv.watch", {"prefix": f"idle/{number}/"}),
        ("kv.watch", {"prefix": [f"idle/{number}/", f"service/idle{number}/"]}),
        ("kv.watch", {"fact": "role"}),
        ("member.watch", {}),
        ("kv.set", {"key": f"session/{number}", "value": "open", "ephemeral": True}),
        ("cluster.wait", {"key": f"idle/{number}", "timeout_ms": DAY_MS}),
        ("cluster.wait", {"gone": "data/0", "timeout_ms": DAY_MS}),
        ("cluster.wait", {"fact": "app/version", "value": "2.0", "timeout_ms": DAY_MS}),
        ("cluster.wait", {"members": 100, "timeout_ms": DAY_MS}),
    ]
    return kinds[number % len(kinds)]


def stay_connected(number, fleet):
    """Moves to another host when its own is out of service."""
    method, params = request_of(number)
    while not fleet.ending.wait(0.5):
        hosts = fleet.hosts()
        path = hosts[number % len(hosts)].socket
        try:
            with suppress(*DISCONNECTED), Connection(path, timeout=None) as connection:
                connection.call(method, **params)
                connection.receive()
        except Refused as error:
            if error.reason not in ("left", "timeout"):
                raise
