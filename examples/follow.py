#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""Prints the keys that begin with PREFIX, and then every change.

Usage: follow.py PREFIX. No library is needed: the protocol is line-delimited JSON-RPC.
"""
import json
import os
import socket
import sys

daemon = socket.socket(socket.AF_UNIX)
daemon.connect(os.environ.get("RUMOR_SOCKET", "/run/rumord/control.sock"))
messages = map(json.loads, daemon.makefile(encoding="utf-8"))


def send(method, **params):
    request = {"jsonrpc": "2.0", "id": method, "method": method, "params": params}
    daemon.sendall(json.dumps(request).encode() + b"\n")


def show(text, file):
    # Text from other hosts may contain terminal escape sequences.
    if file.isatty():
        text = "".join(c if c.isprintable() else ascii(c)[1:-1] for c in text)
    print(text, file=file, flush=True)


# Until the node has synced it may lack keys, so the watch begins only after that.
send("cluster.wait", synced=True, timeout_ms=5000)
for message in messages:
    error = message.get("error")
    if error and error["data"]["reason"] == "timeout":
        show("waiting: " + error["message"], sys.stderr)
        send("cluster.wait", synced=True, timeout_ms=3600000)
    elif error:
        sys.exit(error["message"])
    elif message.get("id") == "cluster.wait":
        send("kv.watch", prefix=sys.argv[1])
    elif message.get("method") == "kv.changed":
        change = message["params"]
        value = "is gone" if "gone" in change else "= " + change.get("value", "(binary)")
        show(change["key"] + " " + value, sys.stdout)
sys.exit("rumord closed the connection")
