"""Only registers: `node.py seed PORT` or `node.py peer PORT`."""
import socket, sys

role, port = sys.argv[1], int(sys.argv[2])
server = socket.create_server(("127.0.0.1", port))
kept, peers = [], []
if role == "peer":
    for seed in open("config.txt").read().split()[:1]:
        ip, seed_port = seed.split(":")
        kept.append(socket.create_connection((ip, int(seed_port))))
        kept[-1].sendall(f"127.0.0.1:{port}\n".encode())
while True:
    kept.append(server.accept()[0])
    peer = kept[-1].recv(1024).decode().strip()
    if role == "seed" and peer:
        peers.append(peer)
        print("Registered", peer, flush=True)
        kept[-1].sendall((",".join(peers) + "\n").encode())
