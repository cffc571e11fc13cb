"""Shows that connecting and sending succeed even if the other peer refuses to be a neighbor."""
import socket

full_peer = socket.create_server(('127.0.0.1', 0))

# The mistake is to count the other peer as a neighbor before it has answered.
neighbors = [socket.create_connection(full_peer.getsockname())]

# The other peer has enough neighbors, so it refuses by closing the connection.
full_peer.accept()[0].close()

for neighbor in neighbors:
    neighbor.sendall(b'1770000000.1:127.0.0.1:1\n')
print(f'neighbors: {len(neighbors)}; the message was sent without an error, but no peer will read it')
