#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""Prints the keys that begin with PREFIX, and then every change, across daemon restarts.

Usage: follow.py PREFIX. No library is needed: the protocol is line-delimited JSON-RPC.
"""
import json
import os
import socket
import sys
import time

path = os.environ.get("RUMOR_SOCKET", "/run/rumord/control.sock")
versions = {}  # of each key, as last printed
sources = {}  # the ID of the daemon state that last had each key


def show(text, file):
    # Text from other hosts may contain terminal escape sequences.
    if file.isatty():
        text = "".join(c if c.isprintable() else ascii(c)[1:-1] for c in text)
    try:
        print(text, file=file, flush=True)
    except BrokenPipeError:
        os._exit(0)  # sys.exit() would try to flush again


def update(change, state_id):
    key = change["key"]
    if "gone" not in change:
        if versions.get(key) != change["version"]:
            show(key + " = " + change.get("value", "(binary)"), sys.stdout)
        versions[key], sources[key] = change["version"], state_id
    elif key in versions:
        show(key + " is gone", sys.stdout)
        del versions[key], sources[key]


def drop(unlisted, state_id, synced_from_peer):
    """A key that was not listed is gone, unless the node has lost its state."""
    for key in sorted(unlisted):
        if sources[key] == state_id or synced_from_peer:
            update({"key": key, "gone": True}, state_id)


def follow(daemon, prefix):
    """Returns when it is time to reconnect."""
    def send(method, **params):
        request = {"jsonrpc": "2.0", "id": method, "method": method, "params": params}
        daemon.sendall(json.dumps(request).encode() + b"\n")

    unlisted = set(versions)
    # Until the node has synced it may lack keys, so the watch begins only after that.
    send("cluster.wait", synced=True, timeout_ms=5000)
    lines = (line for line in daemon.makefile("rb") if line.endswith(b"\n"))
    for message in map(json.loads, lines):
        error = message.get("error")
        if error and error["data"]["reason"] == "timeout":
            show("waiting: " + error["message"], sys.stderr)
            send("cluster.wait", synced=True, timeout_ms=3600000)
        elif error:
            sys.exit(error["message"])
        elif message.get("id") == "cluster.wait":
            send("cluster.status")
        elif message.get("id") == "cluster.status":
            status = message["result"]
            state_id = status["node"].get("state_id", status["node"]["id"])
            send("kv.watch", prefix=prefix)
        elif message.get("method") == "kv.changed":
            unlisted.discard(message["params"]["key"])
            update(message["params"], state_id)
        elif message.get("id") == "kv.watch":
            drop(unlisted, state_id, status.get("synced_from_peer"))
            if unlisted & versions.keys():
                return


if len(sys.argv) != 2:
    sys.exit("usage: follow.py PREFIX")
if sys.stdout is None:
    sys.exit("standard output is closed")
transient = ()  # the first connection must succeed
while True:
    try:
        with socket.socket(socket.AF_UNIX) as connection:
            try:
                connection.connect(path)
            except PermissionError:  # 0.7 requires the group rumord
                connection.connect(os.path.join(os.path.dirname(path), "ro.sock"))
            transient = (ConnectionError, FileNotFoundError)
            follow(connection, sys.argv[1])
    except transient:
        pass
    except OSError as failure:
        sys.exit(f"cannot follow {path}: {failure}")
    time.sleep(0.5)
