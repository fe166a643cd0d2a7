"""Opens 10,000 connections, and uses each one before and after a line arrives on standard input. Arguments: host and port."""
import resource
import socket
import sys

_, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
connections = []


def exchange(some, request, reply):
    for connection in some:
        connection.sendall(request)
    for connection in some:
        received = connection.recv(100)
        assert reply == received, received


# In groups that fit into the listen queue of any system.
for _ in range(100):
    group = [socket.create_connection((sys.argv[1], int(sys.argv[2])), timeout=60) for _ in range(100)]
    exchange(group, b"PING\r\n", b"+PONG\r\n")
    connections += group
print("connected", flush=True)

sys.stdin.readline()
exchange(connections, b"GET shared\r\n", b"$5\r\nvalue\r\n")
print("done", flush=True)
