# SPDX-License-Identifier: MIT
"""Sends a table of requests to Consul and to rumor-consul, for consul-compare.test.

Arguments: the table, which describes its format; the manual as text; the two ports; a token.
"""
import http.client
import json
import math
import os
import re
import select
import sys
import time
from urllib.parse import unquote_to_bytes

TIMEOUT_S = 30 * int(os.environ.get("TEST_TIME_FACTOR") or 1)

# Differences of many responses: the manual's phrase, and the paths of the fields to leave out.
IGNORED = {
    "Error texts differ": None,
    "Node metadata is empty": r"Meta/consul-network-segment",
    "no service named": r"/Services/consul",
    "the fields for the service mesh": r"/(Service)?(Connect|Proxy)",
    "a service's tagged addresses are absent": r"/Service.*TaggedAddresses",
    "The Output and Type of checks differ": r"/(Output|Type)",
}
IGNORED_PATH = re.compile(f"({'|'.join(filter(None, IGNORED.values()))})$")
HEADERS = ("X-Consul-Index", "X-Consul-KnownLeader", "X-Consul-LastContact")


def normalize(value, path=""):
    if isinstance(value, dict) or path.endswith("/Meta"):
        return {key: normalize(item, f"{path}/{key}") for key, item in (value or {}).items()
                if not IGNORED_PATH.search(f"{path}/{key}")}
    if isinstance(value, list):
        return [normalize(item, path) for item in value]
    if path.endswith(("/CreateIndex", "/ModifyIndex")) and 0 < value < 10**14:
        return "INDEX"
    if isinstance(value, str):
        value = re.sub(r"^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$", "UUID", value)
        return re.sub(r"^127.0.0.1:\d+$", "127.0.0.1:PORT", value)
    return value


def content(response):
    body = response.read()
    if response.status >= 300:
        return response.getheader("Location", "")
    if response.headers.get_content_type() != "application/json":
        return repr(body) if body else ""
    return json.dumps(normalize(json.loads(body)), sort_keys=True)


class Server:
    def __init__(self, port, token):
        self.port, self.token, self.index = port, token, None

    def send(self, request):
        request = re.sub(r"\{(\d+)\}", lambda match: "x" * int(match[1]), request)
        method, path, *body = request.replace("{index}", str(self.index)).split(" ")
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=TIMEOUT_S)
        try:
            connection.request(method, "/v1/" + path, unquote_to_bytes("".join(body)),
                               {"X-Consul-Token": self.token})
        except ConnectionError:
            pass  # the response to a large body comes before its end
        return connection

    def result(self, line):
        request, _, change = line.partition(" & ")
        wait = re.search(r"wait=(\d+)ms", request)
        deadline = time.monotonic() + (int(wait[1]) / 1000 if wait else math.inf)
        connection, notes = self.send(request), []
        if change:
            if select.select([connection.sock], [], [], 0.05)[0] and time.monotonic() < deadline:
                notes.append("early")
            self.send(change).getresponse().read()
        response = connection.getresponse()
        if time.monotonic() >= deadline:
            notes.append("waited")
        if response.status in (200, 404) and all(map(response.getheader, HEADERS)):
            notes.append("indexed")
            self.index = response.getheader(HEADERS[0])
        return " ".join([str(response.status), *notes, content(response)]).strip()


def matches(pattern, text):
    return re.fullmatch(".*".join(map(re.escape, pattern.split("..."))), text)


def report(name, passed, diagnostic=""):
    print(f"ok - {name}" if passed else f"not ok - {name}\n{diagnostic}")


def main(table, manual, consul_port, our_port, token):
    with open(manual) as file:
        section = re.search(r"\nDIFFERENCES FROM CONSUL\n(.*?)\n\S", file.read(), re.DOTALL)
    differences = " ".join(section[1].split())
    for phrase in IGNORED:
        report(f'the manual says "{phrase}"', phrase in differences)
    consul, ours = Server(consul_port, token), Server(our_port, token)
    with open(table) as file:
        lines = re.findall(r"^[^#\n].*", file.read().replace("\n\t", " "), re.MULTILINE)
    for request, *difference in (line.split(" | ") for line in lines):
        got = consul.result(request), ours.result(request)
        diagnostic = f"Consul:       {got[0]:.2000}\nrumor-consul: {got[1]:.2000}"
        if not difference:
            report(f"equal: {request}", got[0] == got[1], diagnostic)
        elif difference[2] not in differences:
            report(f"differs: {request}", False, f'the manual lacks "{difference[2]}"')
        else:
            report(f"differs: {request}", got[0] != got[1] and all(map(matches, difference, got)),
                   diagnostic)


main(*sys.argv[1:])
