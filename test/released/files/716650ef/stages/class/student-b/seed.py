"""The seed of the course's contract."""
import re
import socket
from concurrent.futures import ThreadPoolExecutor

from node import ADDRESS, MAJORITY, ME, SEEDS, Link, accept_forever, ask_once, lock, log, options, probe

peers: list[str] = []


def own_vote(motion: str, peer: str) -> bool:
    return probe(peer) == (motion == "add")


def is_agreed(motion: str, peer: str) -> bool:
    if not options.votes:
        return True

    def vote_of(seed: str) -> bool:
        if seed == ME:
            return own_vote(motion, peer)
        return ask_once(seed, f"Vote Request:{motion}:{peer}", 2).endswith(":yes")

    with ThreadPoolExecutor(len(SEEDS)) as pool:
        return sum(pool.map(vote_of, SEEDS)) >= MAJORITY


def register(link: Link, peer: str) -> None:
    is_welcome = is_agreed("add", peer)
    with lock:
        if is_welcome and peer not in peers:
            log("seed", f"Registered {peer}")
            peers.append(peer)
        link.send(",".join(peers if peer in peers else peers + [peer]))


def remove(dead: str) -> None:
    if dead in peers and is_agreed("remove", dead):
        with lock:
            peers[:] = [peer for peer in peers if peer != dead]


def serve(link: Link) -> None:
    for line in link.lines:
        if found := re.fullmatch(f"{ADDRESS}(:Hearsay/1)?", line):
            register(link, found[1])
        elif found := re.match(f"Dead Node:{ADDRESS}:", line):
            log("seed", line)
            remove(found[1])
        elif found := re.fullmatch(f"Vote Request:(add|remove):{ADDRESS}", line):
            vote = "yes" if own_vote(found[1], found[2]) else "no"
            link.send(f"Vote Reply:{found[1]}:{found[2]}:{vote}")
    link.close()


accept_forever(socket.create_server(("127.0.0.1", options.port)), serve)
