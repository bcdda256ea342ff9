# SPDX-License-Identifier: MIT
"""A network namespace for each host. The caller's namespace routes and filters between them."""

import json
import subprocess
from pathlib import Path

# Votes are smaller than this, and the clients' padded values are larger.
LARGE_PACKET_BYTES = 600

# The direction and the kind of the packets that each impairment of the network drops.
IN, OUT, BOTH = ["daddr"], ["saddr"], ["daddr", "saddr"]
AT_RANDOM = "numgen random mod 100 offset 1 <= {level}"
IMPAIRED_PACKETS = {
    "loss-in": (IN, AT_RANDOM),
    "loss-out": (OUT, AT_RANDOM),
    "loss-both": (BOTH, AT_RANDOM),
    "deaf": (IN, ""),
    "no-udp": (BOTH, "meta l4proto udp " + AT_RANDOM),
    "no-udp-in": (IN, "meta l4proto udp " + AT_RANDOM),
    "no-tcp": (BOTH, "meta l4proto tcp " + AT_RANDOM),
    "size-limit": (BOTH, "meta length > {level}"),
}

# The packets that carry data, unlike TCP's handshakes and acknowledgements.
DATA_PACKETS = ["meta l4proto udp", "tcp flags & psh == psh", "meta l4proto tcp meta length > 100"]


def address(host):
    return f"10.117.{host[1:]}.2"


def address_set(hosts):
    return "{" + ", ".join(map(address, hosts)) + "}"


def feed(command, lines):
    subprocess.run(command, input="\n".join(lines) + "\n", text=True, check=True)


class Network:
    def __init__(self, hosts):
        Path("/proc/sys/net/ipv4/ip_forward").write_text("1")
        feed(["ip", "-batch", "-"], ["link set lo up"])
        for host in hosts:
            router = f"10.117.{host[1:]}.1"
            feed(["ip", "-batch", "-"], [
                f"netns add {host}",
                f"link add {host} type veth peer name eth0 netns {host}",
                f"address add {router}/24 dev {host}",
                f"link set {host} up"])
            feed(["ip", "-netns", host, "-batch", "-"], [
                "link set lo up",
                f"address add {address(host)}/24 dev eth0",
                "link set eth0 up",
                f"route add default via {router}"])
        feed(["nft", "-f", "-"], [
            "add table ip chaos",
            "add chain ip chaos faults { type filter hook forward priority 0; }",
            "add chain ip chaos passed { type filter hook forward priority 1; }",
            *(f"add counter ip chaos {host}" for host in hosts),
            *(f"add rule ip chaos passed ip daddr {address(host)} {match} counter name {host}"
              " accept" for host in hosts for match in DATA_PACKETS)])

    def received_packets(self):
        """For each host, how many packets with data have passed the faults."""
        items = json.loads(subprocess.check_output(["nft", "--json", "list", "counters"]))
        return {item["counter"]["name"]: item["counter"]["packets"]
                for item in items["nftables"] if "counter" in item}

    def drop(self, *matches):
        feed(["nft", "-f", "-"], [f"add rule ip chaos faults {m} drop" for m in matches])

    def partition(self, left, right):
        self.drop(*(f"ip saddr {address_set(a)} ip daddr {address_set(b)}"
                    for a, b in [(left, right), (right, left)]))

    def one_way(self, senders, receivers):
        self.drop(f"ip saddr {address_set(senders)} ip daddr {address_set(receivers)}")

    def loss(self, receivers, percent):
        self.drop(f"ip daddr {address_set(receivers)} numgen random mod 100 < {percent}")

    def drop_large(self, senders):
        self.drop(f"ip saddr {address_set(senders)} meta length > {LARGE_PACKET_BYTES}")

    def impair(self, host, impairment, level):
        fields, match = IMPAIRED_PACKETS[impairment]
        self.drop(*(f"ip {field} {address(host)} {match.format(level=level)}" for field in fields))

    def heal(self):
        feed(["nft", "-f", "-"], ["flush chain ip chaos faults"])
