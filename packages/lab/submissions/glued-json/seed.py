import socket
import threading

from network import IP, output, receive, send

peers = []
lock = threading.Lock()


def client(conn):
    for msg in receive(conn):
        try:
            if msg["type"] == "REGISTER":
                peer = msg["ip"] + ":" + str(msg["port"])
                output(filename, "REGISTER request from " + peer)
                with lock:
                    if peer not in peers:
                        peers.append(peer)
                send(conn, "PEERS", peers=peers)
            elif msg["type"] == "PEERS?":
                send(conn, "PEERS", peers=peers)
            elif msg["type"] == "DEAD":
                output(filename, msg["message"])
                peer = msg["ip"] + ":" + str(msg["port"])
                with lock:
                    if peer in peers:
                        peers.remove(peer)
                output(filename, "peer list is now " + ", ".join(peers))
        except (KeyError, TypeError) as e:
            print("wrong message", e)
    conn.close()


port = int(input("Enter port number of seed: "))
filename = "logs/seed-" + str(port) + ".txt"
server = socket.socket()
server.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
server.bind((IP, port))
server.listen()
output(filename, "seed is running on port " + str(port))
while True:
    conn, addr = server.accept()
    threading.Thread(target=client, args=(conn,), daemon=True).start()
