"""The peer of the course's contract."""
import hashlib
import random
import re
import socket
import threading
import time
from dataclasses import dataclass, field

from node import ADDRESS, MAJORITY, ME, SEEDS, Link, accept_forever, ask, background, lock, log, now, options, probe

GOSSIP = re.compile(r"\d+(\.\d+)?:[\d.]+:(\d+:)?(\d+|GOSSIP\d+(:.*)?)")


@dataclass
class Neighbor:
    address: str
    unanswered: int = 0
    # During a check: the neighbors that have yet to answer, and the end of the wait.
    witnesses: set[Link] = field(default_factory=set)
    check_ends: float = 0


seeds: dict[str, Link] = {}
neighbors: dict[Link, Neighbor] = {}
message_list: set[str] = set()
has_neighbor = threading.Event()


def register() -> dict[str, int]:
    """Returns the union of the lists, with the best position of each peer."""
    union: dict[str, int] = {}
    while True:
        for seed in random.sample(SEEDS, len(SEEDS)):
            link, answer = (None, "") if seed in seeds else ask(seed, ME)
            if not link or not answer:
                continue
            with lock:
                seeds[seed] = link
            log("peer", f"Peer List {answer}")
            for position, peer in enumerate(answer.split(","), 1):
                union[peer] = min(position, union.get(peer, position))
            if len(seeds) >= MAJORITY:
                return union
        time.sleep(options.liveness_interval)


def connect(union: dict[str, int]) -> None:
    union.pop(ME, None)
    wanted = 3
    while union and wanted > 0:
        [peer] = random.choices(list(union), [1 / position for position in union.values()])
        del union[peer]
        link, answer = ask(peer, f"New Connect Request From:{ME}")
        if link and answer == "New Connect Accepted":
            wanted -= 1
            add_neighbor(link, peer)
            background(serve, link)
        elif link:
            link.close()


def add_neighbor(link: Link, address: str) -> None:
    with lock:
        neighbors[link] = Neighbor(address)
    has_neighbor.set()


def spread(line: str, sender: "Link | None") -> None:
    digest = hashlib.sha256(line.encode()).hexdigest()
    if digest in message_list:
        return
    message_list.add(digest)
    if sender:
        log("peer", f"Received {line} from {neighbors[sender].address} hash {digest}")
    for link in neighbors:
        if link is not sender:
            link.send(line)


def generate() -> None:
    has_neighbor.wait()
    for number in range(1, 11):
        time.sleep(options.gossip_interval)
        with lock:
            spread(f"{now()}:{ME}:GOSSIP{number}", None)


def serve(link: Link) -> None:
    for line in link.lines:
        with lock:
            handle(link, line)
    link.close()


def handle(link: Link, line: str) -> None:
    if found := re.fullmatch("Liveness Request:(.+)", line):
        link.send(f"Liveness Reply:{found[1]}:{ME}")
    elif found := re.match(f"New Connect Request From:{ADDRESS}", line):
        link.send("New Connect Accepted")
        add_neighbor(link, found[1])
    elif link not in neighbors:
        return
    elif GOSSIP.fullmatch(line):
        spread(line, link)
    elif line.startswith("Liveness Reply:"):
        neighbors[link] = Neighbor(neighbors[link].address)
    elif line.startswith("New Connect Refused:"):
        del neighbors[link]
        link.close()
    elif found := re.fullmatch(f"Check Request:{ADDRESS}", line):
        background(check_for, link, found[1])
    elif found := re.fullmatch(f"Check Reply:{ADDRESS}:(alive|dead)", line):
        hear_witness(link, found[1], found[2] == "alive")


def check_for(asker: Link, suspect: str) -> None:
    asker.send(f"Check Reply:{suspect}:{'alive' if probe(suspect) else 'dead'}")


def hear_witness(witness: Link, suspect: str, is_alive: bool) -> None:
    for link, neighbor in list(neighbors.items()):
        if neighbor.address == suspect and witness in neighbor.witnesses:
            neighbor.witnesses.remove(witness)
            if is_alive:
                neighbors[link] = Neighbor(suspect)
            else:
                conclude(link)


def suspect(link: Link, neighbor: Neighbor) -> None:
    neighbor.check_ends = time.monotonic() + 2
    if options.votes:
        neighbor.witnesses = set(neighbors) - {link}
        for witness in neighbor.witnesses:
            witness.send(f"Check Request:{neighbor.address}")
        threading.Timer(2.05, conclude, [link]).start()
    conclude(link)


def conclude(link: Link) -> None:
    """Reports a suspect whose check has ended."""
    with lock:
        neighbor = neighbors.get(link)
        if not neighbor or not neighbor.check_ends:
            return
        if neighbor.witnesses and time.monotonic() < neighbor.check_ends:
            return
        neighbors.pop(link)
        link.close()
        report = f"Dead Node:{neighbor.address}:{now()}:{ME}"
        log("peer", report)
        for seed in seeds.values():
            seed.send(report)


def watch_neighbors() -> None:
    while True:
        time.sleep(options.liveness_interval)
        with lock:
            for link, neighbor in list(neighbors.items()):
                if neighbor.unanswered < 3:
                    neighbor.unanswered += 1
                    link.send(f"Liveness Request:{now()}:{ME}")
                elif not neighbor.check_ends:
                    suspect(link, neighbor)


server = socket.create_server(("127.0.0.1", options.port))
background(generate)
background(watch_neighbors)
background(lambda: connect(register()))
accept_forever(server, serve)
