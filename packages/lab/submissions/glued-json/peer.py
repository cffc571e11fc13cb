import hashlib
import json
import random
import socket
import threading
import time

from network import IP, now, output, receive, send

GOSSIP_EVERY = 5
GOSSIP_COUNT = 10
LIVENESS_EVERY = 13
LIVENESS_TRIES = 3
MAX_NEIGHBOURS = 4
WANTED_NEIGHBOURS = 2

seeds = []          # (name, socket, messages of this socket)
neighbours = {}     # "ip:port" -> {"sock": socket, "open": requests without reply}
connecting = set()  # peers that we are asking just now
free_places = threading.Semaphore(MAX_NEIGHBOURS)
ml = {}             # message list: hash of the message -> peers that it came from or went to
lock = threading.RLock()


def log(text):
    output("logs/peer-" + str(port) + ".txt", text)


# ---- seeds

def connect_to_seeds():
    with open("config.json") as f:
        config = json.load(f)
    names = [seed["address"] + ":" + str(seed["port"]) for seed in config["seeds"]]
    for name in random.sample(names, config["total"] // 2 + 1):
        ip, seed_port = name.split(":")
        try:
            sock = socket.create_connection((ip, int(seed_port)), timeout=5)
        except OSError:
            log("seed " + name + " does not answer")
            continue
        seeds.append((name, sock, receive(sock)))


def ask_seeds(question):
    """Sends the question to our seeds and returns all peers that they know."""
    union = set()
    for name, sock, messages in seeds:
        send(sock, question, ip=IP, port=port)
        answer = next(messages, None)
        if answer is None:
            continue
        log("peer list of seed " + name + ": " + ", ".join(answer["peers"]))
        union.update(answer["peers"])
    union.discard(me)
    return union


# ---- neighbours

def find_neighbours(peers, wanted):
    peers = [p for p in peers if p not in neighbours]
    random.shuffle(peers)
    for peer in peers:
        if wanted <= 0:
            return
        if free_places.acquire(blocking=False):
            if connect(peer):
                wanted -= 1
            else:
                free_places.release()


def connect(peer):
    ip, peer_port = peer.split(":")
    connecting.add(peer)
    try:
        sock = socket.create_connection((ip, int(peer_port)), timeout=3)
        send(sock, "CONNECT", ip=IP, port=port)
        messages = receive(sock)
        answer = next(messages, None)
        if answer is None or answer["type"] != "WELCOME":
            sock.close()
            return False
        sock.settimeout(None)
    except OSError:
        return False
    finally:
        connecting.discard(peer)
    new_neighbour(peer, sock)
    threading.Thread(target=listen, args=(sock, messages, peer), daemon=True).start()
    return True


def new_neighbour(peer, sock):
    with lock:
        neighbours[peer] = {"sock": sock, "open": 0}
    log("neighbour " + peer)


def welcome(sock):
    messages = receive(sock)
    msg = next(messages, None)
    if msg is None or msg.get("type") != "CONNECT":
        sock.close()
        return
    peer = str(msg.get("ip")) + ":" + str(msg.get("port"))
    with lock:
        # if both ask each other at the same time, the one with the smaller port wins
        ok = not (peer in connecting and port < msg["port"])
        if ok and peer in neighbours:
            # allowed when the old connection is gone; the place is still reserved
            ok = neighbours[peer]["sock"].fileno() == -1
        elif ok:
            ok = free_places.acquire(blocking=False)
        if ok:
            send(sock, "WELCOME")
            new_neighbour(peer, sock)
    if ok:
        listen(sock, messages, peer)
    else:
        send(sock, "NO")
        sock.close()


def listen(sock, messages, peer):
    for msg in messages:
        try:
            if msg["type"] == "GOSSIP":
                gossip_arrived(msg["message"], msg["via_ip"] + ":" + str(msg["via_port"]))
            elif msg["type"] == "LIVENESS REQUEST":
                send(sock, "LIVENESS REPLY", time=msg["time"], sender_ip=msg["ip"], ip=IP)
            elif msg["type"] == "LIVENESS REPLY" and peer in neighbours:
                neighbours[peer]["open"] = 0
        except (KeyError, TypeError) as e:
            print("wrong message", e)
    sock.close()


# ---- gossip

def gossip_arrived(message, via):
    key = hashlib.sha1(message.encode()).hexdigest()
    with lock:
        if key in ml:
            ml[key].add(via)
            return
        ml[key] = {via}
    log("GOSSIP " + message + " from " + via)
    log("ML + " + key)
    pass_on(message, key)


def pass_on(message, key):
    with lock:
        targets = [(p, n["sock"]) for p, n in neighbours.items() if p not in ml[key]]
        ml[key].update(p for p, _ in targets)
    for _, sock in targets:
        send(sock, "GOSSIP", message=message, via_ip=IP, via_port=port)


def gossip():
    while not neighbours:
        time.sleep(0.5)
    for number in range(1, GOSSIP_COUNT + 1):
        message = now() + ":" + IP + ":" + str(port) + ":" + str(number)
        key = hashlib.sha1(message.encode()).hexdigest()
        ml[key] = set()
        log("MY MESSAGE " + message)
        pass_on(message, key)
        time.sleep(GOSSIP_EVERY)


# ---- liveness

def liveness():
    while True:
        time.sleep(LIVENESS_EVERY)
        for peer, n in list(neighbours.items()):
            if n["open"] >= LIVENESS_TRIES:
                dead(peer, n)
                continue
            n["open"] += 1
            if not send(n["sock"], "LIVENESS REQUEST", time=now(), ip=IP):
                # the connection is gone. connect() makes a new entry if the peer is still there
                connect(peer)
        if not neighbours:
            find_neighbours(ask_seeds("PEERS?"), 1)


def dead(peer, n):
    with lock:
        del neighbours[peer]
    free_places.release()
    try:
        n["sock"].shutdown(socket.SHUT_RDWR)
    except OSError:
        pass
    ip, dead_port = peer.split(":")
    message = "Dead Node:" + peer + ":" + now() + ":" + IP
    log(message)
    for _, sock, _ in seeds:
        send(sock, "DEAD", message=message, ip=ip, port=int(dead_port))
    if len(neighbours) < WANTED_NEIGHBOURS:
        find_neighbours(ask_seeds("PEERS?"), WANTED_NEIGHBOURS - len(neighbours))


port = int(input("Enter port of this peer: "))
me = IP + ":" + str(port)
server = socket.socket()
server.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
server.bind((IP, port))
server.listen()


def accept():
    while True:
        conn, addr = server.accept()
        threading.Thread(target=welcome, args=(conn,), daemon=True).start()


threading.Thread(target=accept, daemon=True).start()
connect_to_seeds()
find_neighbours(ask_seeds("REGISTER"), WANTED_NEIGHBOURS)
threading.Thread(target=gossip, daemon=True).start()
liveness()
