"""Appends orders exactly once through a Redis gateway, or follows a market. Needs redis-py (Debian: python3-redis).

    python3 orders.py HOST PORT MARKET append PRODUCER <orders.txt
    python3 orders.py HOST PORT MARKET follow LAST_ID

The number of a line is its id. After a crash, run the program again with the same file.
"""
import sys
import time

import redis

host, port, market, mode, argument = sys.argv[1:]
gateway = redis.Redis(host, int(port), socket_timeout=70)


def repeat(command):
    """Runs a command until it has a definite result."""
    while True:
        try:
            return command()
        except redis.exceptions.TryAgainError:  # Older versions of redis-py raise a ResponseError instead.
            time.sleep(0.1)
        except (redis.ConnectionError, redis.TimeoutError, redis.ResponseError) as error:
            if isinstance(error, (redis.ResponseError, redis.AuthenticationError)) and not str(error).startswith("TRYAGAIN"):
                raise
            time.sleep(0.1)


if mode == "append":
    for number, line in enumerate(sys.stdin, 1):
        request = ("XADD", market, "IDMP", argument, number, "*", "data", line.rstrip("\n"))
        print(repeat(lambda: gateway.execute_command(*request)).decode(), flush=True)
else:
    last = argument
    while True:
        for _, entries in repeat(lambda: gateway.xread({market: last}, count=100, block=1000)):
            for last, fields in entries:
                print(last.decode(), fields[b"data"].decode(), flush=True)
