import csv
import hashlib
import random
import socket
import sys
import threading
import time
from datetime import datetime

IP = "127.0.0.1"
GOSSIP_TIME = 5
LIVENESS_TIME = 13
NO_OF_MESSAGES = 10
SEND_PAUSE = 0.1
MAX_OUT = 2      # neighbours that I connect to
MAX_IN = 2       # neighbours that connect to me, so 4 at most

seed_sockets = []
neighbours = {}      # "ip:port" -> socket
incoming = set()     # those of them who connected to me
missed = {}          # "ip:port" -> liveness requests without reply
message_list = {}    # hash -> peers that know the message already
lock = threading.Lock()
send_locks = {}      # socket -> lock


def write(text):
    line = "[" + datetime.now().strftime("%H:%M:%S") + "] " + text
    with lock:
        print(line, flush=True)
        with open("outputpeer.txt", "a") as f:
            f.write(line + "\n")


def send(sock, text):
    # in a thread, so that receiving does not wait for the pause
    threading.Thread(target=send_slowly, args=(sock, text), daemon=True).start()


def send_slowly(sock, text):
    # without the pause two messages stick together and the other side gets them as one
    with send_locks.setdefault(sock, threading.Lock()):
        try:
            sock.send(text.encode())
        except OSError:
            return
        time.sleep(SEND_PAUSE)


def read_seeds():
    with open("config.csv") as f:
        return [(row["Host"], int(row["Port"])) for row in csv.DictReader(f)]


def register():
    """Connects to n/2 + 1 seeds and returns the union of their peer lists."""
    seeds = read_seeds()
    union = set()
    for ip, port in seeds[: len(seeds) // 2 + 1]:
        try:
            s = socket.socket(socket.AF_INET, socket.SOCK_STREAM)
            s.connect((ip, port))
            s.send(("New Connect Request From::" + str(PORT)).encode())
            peer_list = s.recv(4096).decode()
            write("Peer list from seed " + ip + ":" + str(port) + " is " + peer_list)
            union.update(p for p in peer_list.split(",") if p)
            seed_sockets.append(s)
        except OSError:
            write("Seed " + ip + ":" + str(port) + " is down")
    union.discard(IP + ":" + str(PORT))
    return list(union)


def connect_to_peers(candidates):
    random.shuffle(candidates)
    count = 0
    for name in candidates:
        if count == MAX_OUT:
            break
        if name in neighbours:
            continue
        ip, port = name.split(":")
        try:
            s = socket.socket(socket.AF_INET, socket.SOCK_STREAM)
            s.settimeout(3)
            s.connect((ip, int(port)))
            s.send(("New Connect Request From::" + str(PORT)).encode())
            if s.recv(1024).decode() != "Accepted":
                s.close()
                continue
            s.settimeout(None)
        except OSError:
            continue
        neighbours[name] = s
        missed[name] = 0
        count += 1
        write("Connected to " + name)
        threading.Thread(target=receive, args=(s, name), daemon=True).start()


def accept():
    while True:
        conn, addr = server.accept()
        threading.Thread(target=welcome, args=(conn, addr), daemon=True).start()


def welcome(conn, addr):
    try:
        text = conn.recv(1024).decode()
        if not text.startswith("New Connect Request From::"):
            conn.close()
            return
        name = addr[0] + ":" + str(int(text.split("::")[1]))
        if name in neighbours or len(incoming) >= MAX_IN:
            conn.send("Sorry".encode())
            conn.close()
            return
        incoming.add(name)
        send_slowly(conn, "Accepted")
    except (OSError, ValueError):
        conn.close()
        return
    neighbours[name] = conn
    missed[name] = 0
    write("New neighbour " + name)
    receive(conn, name)


def receive(conn, name):
    while True:
        try:
            text = conn.recv(4096).decode()
        except (OSError, UnicodeDecodeError):
            break
        if text == "":
            break
        parts = text.split(":")
        if text.startswith("Liveness Request"):
            # Liveness Request:timestamp:ip
            if len(parts) == 3:
                send(conn, "Liveness Reply:" + parts[1] + ":" + parts[2] + ":" + IP)
        elif text.startswith("Liveness Reply"):
            missed[name] = 0
        elif len(parts) == 4:
            gossip_received(text, name)
        else:
            print("I do not understand", text)
    conn.close()


def gossip_received(text, name):
    h = hashlib.md5(text.encode()).hexdigest()
    with lock:
        if h in message_list:
            message_list[h].add(name)
            return
        message_list[h] = {name}
    write("Message " + text + " received from " + name)
    write("Message list has now " + str(len(message_list)) + " entries, last is " + h)
    spread(text, h)


def spread(text, h):
    for name, s in list(neighbours.items()):
        with lock:
            if name in message_list[h]:
                continue
            message_list[h].add(name)
        send(s, text)


def generate_messages():
    while len(neighbours) == 0:
        time.sleep(1)
    for i in range(1, NO_OF_MESSAGES + 1):
        time.sleep(GOSSIP_TIME)
        # timestamp:ip:port:number
        text = str(int(time.time())) + ":" + IP + ":" + str(PORT) + ":" + str(i)
        h = hashlib.md5(text.encode()).hexdigest()
        message_list[h] = set()
        write("Sending my message " + text)
        spread(text, h)


def is_up(name):
    """The link is broken. Is the peer down, or did it only close the link?"""
    ip, port = name.split(":")
    try:
        socket.create_connection((ip, int(port)), timeout=2).close()
        return True
    except OSError:
        return False


def forget(name):
    s = neighbours.pop(name)
    try:
        s.shutdown(socket.SHUT_RDWR)
    except OSError:
        pass
    missed.pop(name)
    incoming.discard(name)


def check_liveness():
    while True:
        time.sleep(LIVENESS_TIME)
        for name, s in list(neighbours.items()):
            if missed[name] >= 3:
                forget(name)
                report = "Dead Node:" + name + ":" + str(int(time.time())) + ":" + IP
                write(report)
                for seed in seed_sockets:
                    send(seed, report)
                continue
            if s.fileno() == -1 and is_up(name):
                forget(name)
                continue
            missed[name] += 1   # a reply makes it 0 again
            send(s, "Liveness Request:" + str(int(time.time())) + ":" + IP)


PORT = int(sys.stdin.readline())
server = socket.socket(socket.AF_INET, socket.SOCK_STREAM)
server.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
server.bind((IP, PORT))
server.listen(10)
threading.Thread(target=accept, daemon=True).start()
connect_to_peers(register())
threading.Thread(target=generate_messages, daemon=True).start()
check_liveness()
