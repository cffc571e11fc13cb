import socket
import sys
import threading
from datetime import datetime

IP = "127.0.0.1"
peers = ","          # the peer list, ",ip:port,ip:port,"
lock = threading.Lock()


def write(text):
    line = "[" + datetime.now().strftime("%H:%M:%S") + "] " + text
    print(line, flush=True)
    with open("outputseed.txt", "a") as f:
        f.write(line + "\n")


def remove_dead_node(message):
    # Dead Node:ip:port:timestamp:ip of the one who says it
    global peers
    parts = message.split(":")
    dead = parts[1] + ":" + parts[2]
    with lock:
        if "," + dead + "," in peers:
            peers = peers.replace("," + dead + ",", ",")


def handle_peer(conn, addr):
    global peers
    while True:
        try:
            message = conn.recv(1024).decode()
            if message.startswith("New Connect Request From::"):
                peer = addr[0] + ":" + message.split("::")[1]
                write("Received connection from " + peer)
                with lock:
                    if "," + peer + "," not in peers:
                        peers = peers + peer + ","
                    reply = peers
                conn.send(reply.encode())
            elif message.startswith("Dead Node"):
                write(message)
                remove_dead_node(message)
        except ConnectionError:
            break
        except (ValueError, IndexError):
            print("wrong message from", addr)
    conn.close()


# the port comes from standard input
PORT = int(sys.stdin.readline())
s = socket.socket(socket.AF_INET, socket.SOCK_STREAM)
s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
s.bind((IP, PORT))
s.listen(10)
while True:
    conn, addr = s.accept()
    t = threading.Thread(target=handle_peer, args=(conn, addr))
    t.daemon = True
    t.start()
