"""Counts with INCR and appends with XADD through several gateways, while RedisFailoverTest kills the owner's node.

Arguments: a file that appears once the owner is dead, and the gateways' ports. The client has redis-py's default settings.
"""
import os
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

import redis

MARKET = "BTC-USD"
THREADS_PER_GATEWAY = 4
ROUNDS = 30

killed_file = sys.argv[1]
gateways = [redis.Redis(host="127.0.0.1", port=int(port)) for port in sys.argv[2:]]
clients = gateways * THREADS_PER_GATEWAY
warm = threading.Barrier(len(clients), action=lambda: print("RUNNING", flush=True))


def write(number):
    """Writes before, during and after the failover. Returns the counts, and the id and payload of each append."""
    client = clients[number]
    counts, entries = [], []

    def one_round():
        # Each thread sends only one kind of command, so that both kinds are in flight at each gateway when the owner dies.
        if number < len(clients) // 2:
            counts.append(client.incr("counter"))
        else:
            payload = b"%d:%d" % (number, len(entries))
            entries.append((client.xadd(MARKET, {"data": payload}), payload))

    try:
        for _ in range(ROUNDS):
            one_round()
        warm.wait()
        while not os.path.exists(killed_file):
            one_round()
        for _ in range(ROUNDS):
            one_round()
    except BaseException as error:
        print("FAILED in thread", number, "after", len(counts) + len(entries), "commands:", repr(error), flush=True)
        os._exit(1)
    return counts, entries


def order(entry):
    return tuple(int(part) for part in entry[0].split(b"-"))


def expect(what, expected, actual):
    if expected != actual:
        sys.exit("FAILED %s: %d expected, %d found; missing %s; unexpected %s" % (
            what, len(expected), len(actual), sorted(set(expected) - set(actual))[:5], sorted(set(actual) - set(expected))[:5]))


with ThreadPoolExecutor(len(clients)) as pool:
    results = list(pool.map(write, range(len(clients))))

all_counts = sorted(count for counts, _ in results for count in counts)
all_entries = sorted((entry for _, entries in results for entry in entries), key=order)
expect("the replies to INCR", list(range(1, len(all_counts) + 1)), all_counts)
for _, own in results:
    expect("the order of one thread's appends", own, sorted(own, key=order))

for index, gateway in enumerate(gateways):
    expect("the counter at gateway %d" % index, [len(all_counts)], [int(gateway.get("counter"))])
    # Another gateway may have made the last append, and this one's reader learns of its commit a moment later.
    if not gateway.xread({MARKET: all_entries[-2][0]}, block=30000):
        sys.exit("FAILED: gateway %d does not deliver the last entry" % index)
    expect("the stream at gateway %d" % index, all_entries, [(key, fields[b"data"]) for key, fields in gateway.xrange(MARKET)])

print("VERIFIED", len(all_counts), "increments and", len(all_entries), "appends")
