# SPDX-License-Identifier: MIT
"""python3-consul for consul-clients.test. Arguments: a port for writes, one for reads, a token."""
import os
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import consul

TIME_FACTOR = int(os.environ.get("TEST_TIME_FACTOR") or 1)

writer = consul.Consul(port=int(sys.argv[1]), token=sys.argv[3])
reader = consul.Consul(port=int(sys.argv[2]))


def equal(name, wanted, got):
    print(f"ok - {name}" if wanted == got else f"not ok - {name}\nwanted {wanted}, got {got}")


def values(entries):
    return {entry["Key"]: entry["Value"] for entry in entries or []}


def follow(wanted):
    """The index and the values on the other node, once they are those wanted, or in the end."""
    index, deadline = None, time.monotonic() + 20 * TIME_FACTOR
    while True:
        index, entries = reader.kv.get("python/", recurse=True, index=index, wait="1s")
        if values(entries) == wanted or time.monotonic() > deadline:
            return index, values(entries)


def wakes(name, index, change, wanted):
    with ThreadPoolExecutor() as pool:
        query = pool.submit(reader.kv.get, "python/", recurse=True, index=index,
                            wait=f"{20 * TIME_FACTOR}s")
        reader.kv.get("python/", recurse=True, index=index, wait="200ms")
        waited = not query.done()
        change()
        index, entries = query.result(timeout=15 * TIME_FACTOR)
    equal(f"a blocking query waits for {name}", (True, wanted), (waited, values(entries)))
    return index


def error(call):
    try:
        return f"returned {call()}"
    except consul.ConsulException as exception:
        return str(exception)[:3]


binary = bytes(range(256))
equal("get of an absent key", None, reader.kv.get("python/a")[1])
equal("put", [True, True], [writer.kv.put("python/a", "1"), writer.kv.put("python/b/é", binary)])
equal("consistent get on another node", binary,
      reader.kv.get("python/b/é", consistency="consistent")[1]["Value"])
old = writer.kv.get("python/a")[1]["ModifyIndex"]
equal("cas succeeds only with the current index", [True, False, False],
      [writer.kv.put("python/a", value, cas=cas) for value, cas in zip("234", (old, old, 0))])
both = {"python/a": b"2", "python/b/é": binary}
index, got = follow(both)
equal("recurse on another node", both, got)
equal("keys", ["python/a", "python/b/"], reader.kv.get("python/", keys=True, separator="/")[1])
index = wakes("a put", index, lambda: writer.kv.put("python/a", "5"), {**both, "python/a": b"5"})
index = wakes("a delete", index, lambda: writer.kv.delete("python/b/é"), {"python/a": b"5"})
wakes("the last delete", index, lambda: writer.kv.delete("python/", recurse=True), {})

equal("health", [["a", "b"], ["a"]],
      [[entry["Node"]["Node"] for entry in reader.health.service("web", passing=passing)[1]]
       for passing in (None, True)])
equal("catalog services", ["blue", "green"], sorted(reader.catalog.services()[1]["web"]))
equal("catalog service", ["b"],
      [entry["Node"] for entry in reader.catalog.service("web", tag="green")[1]])
equal("catalog nodes", ["a", "b", "c"], [node["Node"] for node in reader.catalog.nodes()[1]])
equal("a session raises an exception", "501", error(writer.session.create))
