# SPDX-License-Identifier: MIT
"""The network between the loopback addresses of this network namespace."""

from contextlib import contextmanager
from pathlib import Path

from network import feed
from processes import kill, spawn

DELAY_LINE = Path(__file__).resolve().parents[2] / "bench/delay-line"


def ip(*commands):
    feed(["ip", "-batch", "-"], commands)


def prepare():
    ip("link set lo up",
       "tuntap add slow mode tun",
       "link set slow txqueuelen 10000 up",
       "route add default dev slow src 127.0.0.1 table 100",
       "rule add priority 2 table local",
       "rule del priority 0")
    for setting, value in [("slow/route_localnet", "1"), ("slow/accept_local", "1"),
                           ("slow/rp_filter", "0"), ("all/rp_filter", "0")]:
        Path("/proc/sys/net/ipv4/conf", setting).write_text(value)


@contextmanager
def round_trip(milliseconds):
    """Packets from this host take the device, and those from the device are delivered."""
    line = spawn(DELAY_LINE, "slow", milliseconds / 2)
    ip("rule add priority 1 iif lo table 100")
    try:
        yield
    finally:
        ip("rule del priority 1")
        kill(line)
