"""Uses a gateway through redis-py with its default settings. Arguments: host and port."""
import sys
import threading

import redis

r = redis.Redis(host=sys.argv[1], port=int(sys.argv[2]))


def check(expected, actual):
    assert expected == actual, f"expected {expected!r}, but got {actual!r}"


check(True, r.ping())
check(True, r.set("a", b"\x00\xff", ex=1000, nx=True))
check(None, r.set("a", "other", nx=True))
check([b"\x00\xff", None], r.mget("a", "none"))
assert 800 < r.ttl("a") <= 1000
check(5, r.incr("n", 5))
check(4, r.decr("n"))
check(4.5, r.incrbyfloat("n", 0.5))
check("master", r.info()["role"])
check(True, r.client_setname("risk"))
assert r.client_id() > 0
check(2, r.command()["get"]["arity"])
check(2, len(r.time()))

try:
    r.hset("hash", "field", 1)
    raise AssertionError("HSET was accepted")
except redis.ResponseError as error:
    assert "unknown command" in str(error), error

# A pipeline is a transaction by default.
check([True, 2, b"2"], r.pipeline().set("t", 1).incr("t").get("t").execute())
pipeline = r.pipeline(transaction=False)
for i in range(500):
    pipeline.set(f"key:{i}", i)
check([True] * 500, pipeline.execute())
check({f"key:{i}".encode() for i in range(500)}, set(r.scan_iter("key:*")))


def add_one(pipe):
    value = int(pipe.get("watched") or 0)
    pipe.multi()
    pipe.set("watched", value + 1)


threads = [threading.Thread(target=lambda: [r.transaction(add_one, "watched") for _ in range(10)]) for _ in range(3)]
for thread in threads:
    thread.start()
for thread in threads:
    thread.join()
check(b"30", r.get("watched"))

first = r.xadd("ticks", {"data": b"one"})
second = r.xadd("ticks", {"data": b"two"})
check([(first, {b"data": b"one"}), (second, {b"data": b"two"})], r.xrange("ticks", first))
check([[b"ticks", [(second, {b"data": b"two"})]]], r.xread({"ticks": first}, count=10, block=1000))
check([], r.xread({"ticks": "$"}, block=10))
info = r.xinfo_stream("ticks")
check((second, {b"data": b"two"}), info["last-entry"])
check(r.xlen("ticks"), info["length"])
check(None, r.xinfo_stream("empty")["first-entry"])
print("done")
