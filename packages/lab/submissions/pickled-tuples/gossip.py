import hashlib
import pickle
import random
import socket
import struct
import subprocess
import sys
import threading
import time

HOST = "127.0.0.1"
SEEDS = [("127.0.0.1", 5001), ("127.0.0.1", 5002), ("127.0.0.1", 5003)]
PORT_RANGE = (6000, 9999)
GOSSIP_SECONDS = 5
MESSAGES = 10
PING_SECONDS = 13
PING_LIMIT = 3


def send_tuple(sock, *values):
    data = pickle.dumps(values)
    sock.sendall(struct.pack("!I", len(data)) + data)


def read_exactly(sock, n):
    data = b""
    while len(data) < n:
        part = sock.recv(n - len(data))
        if part == b"":
            raise ConnectionError("closed")
        data += part
    return data


def read_tuple(sock):
    (length,) = struct.unpack("!I", read_exactly(sock, 4))
    if length > 1000000:
        raise ConnectionError("not our protocol")
    return pickle.loads(read_exactly(sock, length))


class Node:
    """What seed and peer have in common: a server, and a file for the output."""

    def __init__(self, kind, port):
        self.server = socket.socket(socket.AF_INET, socket.SOCK_STREAM)
        self.server.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        self.server.bind((HOST, port))
        self.server.listen(50)
        self.address = (HOST, port)
        self.out = open("%s-%d.out" % (kind, port), "w")
        self.lock = threading.RLock()

    def show(self, *words):
        text = time.strftime("[%H:%M:%S] ") + " ".join(str(w) for w in words)
        with self.lock:
            print(text, flush=True)
            self.out.write(text + "\n")
            self.out.flush()

    def accept_all(self):
        while True:
            sock, addr = self.server.accept()
            threading.Thread(target=self.serve_safely, args=(sock,), daemon=True).start()

    def serve_safely(self, sock):
        try:
            self.serve(sock)
        except (OSError, EOFError, ValueError, TypeError, IndexError, pickle.UnpicklingError):
            pass  # he hung up, or sent rubbish
        sock.close()


class Seed(Node):
    def __init__(self, port):
        super().__init__("seed", port)
        self.peer_list = []
        self.show("seed", self.address, "ready")

    def serve(self, sock):
        while True:
            msg = read_tuple(sock)
            if msg[0] == "REGISTER":
                peer = (msg[1], msg[2])
                self.show("new peer", peer)
                if peer not in self.peer_list:
                    self.peer_list.append(peer)
                send_tuple(sock, "LIST", self.peer_list)
            elif msg[0] == "LIST":
                send_tuple(sock, "LIST", self.peer_list)
            elif msg[0] == "DEAD":
                # Dead Node:ip:port:time:ip of the reporter
                self.show(msg[1])
                ip, port = msg[1].split(":")[1:3]
                if (ip, port) in self.peer_list:
                    self.peer_list.remove((ip, port))


class Peer(Node):
    def __init__(self, port):
        super().__init__("peer", port)
        self.seeds = {}        # address -> socket
        self.neighbours = {}   # address -> socket, or None after the connection broke
        self.failed = {}       # address -> failed pings in a row
        self.ml = set()        # hashes of the messages that we know
        self.show("peer", self.address, "ready")

    # ---------- seeds and neighbours

    def register(self):
        seeds = list(SEEDS)
        random.shuffle(seeds)
        for address in seeds[:len(seeds) // 2 + 1]:
            try:
                sock = socket.create_connection(address, timeout=5)
                self.seeds[address] = sock
            except OSError as e:
                self.show("seed", address, "failed:", e)

    def get_peers(self, *question):
        peers = set()
        for address, sock in self.seeds.items():
            try:
                send_tuple(sock, *question)
                answer = read_tuple(sock)[1]
            except OSError:
                continue
            self.show("list from seed", address, "->", answer)
            peers.update(answer)
        peers.discard(self.address)
        return peers

    def ask_degree(self, address):
        try:
            with socket.create_connection(address, timeout=2) as sock:
                send_tuple(sock, "DEGREE")
                return read_tuple(sock)[0]
        except OSError:
            return -1   # not there

    def join(self, peers):
        """Rich get richer: always the peer with most neighbours, every second time another one."""
        degrees = {p: self.ask_degree(p) for p in peers}
        there = sorted((p for p in peers if degrees[p] >= 0), key=lambda p: (-degrees[p], p))
        if there:
            self.connect(there[0])
            if len(there) > 1 and random.random() < 0.5:
                self.connect(random.choice(there[1:]))

    def connect(self, address):
        if self.neighbours.get(address):
            return
        try:
            sock = socket.create_connection(address, timeout=5)
            send_tuple(sock, "CONNECT", *self.address)
            if read_tuple(sock) != ("OK",):
                return
            sock.settimeout(None)
        except OSError:
            return
        self.add(address, sock)
        threading.Thread(target=self.serve_safely, args=(sock, address), daemon=True).start()

    def add(self, address, sock):
        with self.lock:
            if not self.neighbours.get(address):
                self.neighbours[address] = sock
                self.failed[address] = 0
                self.show("neighbour", address, "degree", len(self.neighbours))

    # ---------- messages

    def serve_safely(self, sock, address=None):
        who = [address]
        try:
            while True:
                self.handle(read_tuple(sock), sock, who)
        except (OSError, EOFError, ValueError, TypeError, IndexError, pickle.UnpicklingError):
            pass
        sock.close()
        with self.lock:
            if who[0] and self.neighbours.get(who[0]) is sock:
                self.neighbours[who[0]] = None

    def handle(self, msg, sock, who):
        if msg[0] == "DEGREE":
            send_tuple(sock, len(self.neighbours))
        elif msg[0] == "CONNECT":
            who[0] = (msg[1], msg[2])
            send_tuple(sock, "OK")
            self.add(who[0], sock)
        elif msg[0] == "GOSSIP":
            h = hashlib.sha1(repr(msg).encode()).hexdigest()
            with self.lock:
                if h in self.ml:
                    return
                self.ml.add(h)
            self.show("received", msg[1:], "from", who[0])
            self.show("ML:", len(self.ml), "messages, newest", h)
            self.broadcast(msg)

    def broadcast(self, msg):
        for sock in list(self.neighbours.values()):
            if sock:
                try:
                    with self.lock:
                        send_tuple(sock, *msg)
                except OSError:
                    pass

    def gossip(self):
        while not self.neighbours:
            time.sleep(0.1)
        for n in range(1, MESSAGES + 1):
            # time, ip, port, number
            msg = ("GOSSIP", round(time.time(), 2), HOST, self.address[1], n)
            self.ml.add(hashlib.sha1(repr(msg).encode()).hexdigest())
            self.show("created", msg[1:])
            self.broadcast(msg)
            time.sleep(GOSSIP_SECONDS)

    # ---------- liveness

    def ping(self, address):
        if self.neighbours[address] is None:
            return False   # the connection is closed, so the program has ended
        try:
            done = subprocess.run(["ping", "-c", "1", "-W", "2", address[0]],
                                  stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
            return done.returncode == 0
        except FileNotFoundError:
            # no ping installed here: see if the port answers
            try:
                socket.create_connection(address, timeout=2).close()
                return True
            except OSError:
                return False

    def check_neighbours(self):
        while True:
            time.sleep(PING_SECONDS)
            for address in list(self.neighbours):
                if self.ping(address):
                    self.failed[address] = 0
                    continue
                self.failed[address] += 1
                self.show("no answer from", address, self.failed[address])
                if self.failed[address] == PING_LIMIT:
                    self.report(address)

    def report(self, address):
        del self.neighbours[address]
        text = "Dead Node:%s:%d:%.2f:%s" % (address[0], address[1], time.time(), HOST)
        self.show(text)
        for sock in self.seeds.values():
            try:
                send_tuple(sock, "DEAD", text)
            except OSError:
                pass
        self.join(self.get_peers("LIST"))

    def run(self):
        threading.Thread(target=self.accept_all, daemon=True).start()
        self.register()
        self.join(self.get_peers("REGISTER", *self.address))
        threading.Thread(target=self.gossip, daemon=True).start()
        self.check_neighbours()


def random_peer():
    while True:
        try:
            return Peer(random.randint(*PORT_RANGE))
        except OSError:
            pass  # port is taken


if len(sys.argv) == 3 and sys.argv[1] == "seed":
    Seed(SEEDS[int(sys.argv[2])][1]).accept_all()
elif len(sys.argv) == 2 and sys.argv[1] == "peer":
    random_peer().run()
else:
    print("python3 gossip.py seed INDEX   or   python3 gossip.py peer")
