# SPDX-License-Identifier: MIT
"""A client of the control protocol. Unlike librumor, it never repeats a request."""

import json
import os
import re
import socket

from history import Event


def time_factor():
    """Multiplies time limits on a slow machine, as in tests/waits.sh."""
    text = os.environ.get("TEST_TIME_FACTOR") or "1"
    if not re.fullmatch("[1-9][0-9]{0,2}", text):
        raise SystemExit(f"invalid TEST_TIME_FACTOR '{text}': expected an integer from 1 to 999")
    return int(text)


# A deadline against hangs, well above the longest pause of a daemon.
HANG_SECONDS = 90 * time_factor()


class Hang(Exception):
    pass


def socket_path(host):
    return f"/run/chaos/{host}.sock"


def encode_request(request_id, method, params):
    request = {"jsonrpc": "2.0", "id": request_id, "method": method, "params": params}
    return json.dumps(request).encode() + b"\n"


def call(host, method, until_closed=False, **params):
    """Returns the result, or an event with `error` and `message`.

    The error is the daemon's reason, "down" if the request was not sent, or "disconnected"
    if no response came.
    """
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(HANG_SECONDS)
        try:
            connection.connect(socket_path(host))
        except (FileNotFoundError, ConnectionError, BlockingIOError):
            return Event(error="down")
        try:
            connection.sendall(encode_request(1, method, params))
            with connection.makefile("rb") as stream:
                line = stream.read() if until_closed else stream.readline()
        except ConnectionError:
            line = b""
        except TimeoutError:
            raise Hang(f"{host} did not respond to {method} in {HANG_SECONDS} s") from None
    if not line.endswith(b"\n"):
        return Event(error="disconnected")
    response = json.loads(line)
    if "error" in response:
        error = response["error"]
        return Event(error=error["data"]["reason"], message=error["message"])
    return Event(response["result"])
