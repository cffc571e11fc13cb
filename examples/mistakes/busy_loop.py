"""Shows that reads from a closed TCP connection return at once, again and again."""
import socket
import time

server = socket.create_server(('127.0.0.1', 0))
peer = socket.create_connection(server.getsockname())
connection, _ = server.accept()
peer.close()

reads = 0
deadline = time.monotonic() + 0.1
while time.monotonic() < deadline:
    data = connection.recv(1024)
    reads += 1
    if not data:
        continue  # This is the mistake. A correct program closes the connection and leaves the loop.

print(f'the other side has closed: {reads} reads in 0.1 s, and the last returned {data}')
