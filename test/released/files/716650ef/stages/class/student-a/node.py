"""What the seed and the peer share: flags, the log, connections and probes."""
import argparse
import socket
import threading
import time
from typing import Callable, Iterator, Optional

parser = argparse.ArgumentParser()
parser.add_argument("--port", type=int, required=True)
parser.add_argument("--config", default="config.txt")
parser.add_argument("--gossip-interval", type=float, default=5)
parser.add_argument("--liveness-interval", type=float, default=13)
parser.add_argument("--votes", action="store_true", help="follow the 2026 edition")
options = parser.parse_args()

ME = f"127.0.0.1:{options.port}"
ADDRESS = r"(\d+\.\d+\.\d+\.\d+:\d{1,5})"
with open(options.config, encoding="utf-8-sig") as config:
    SEEDS = [line.strip() for line in config if line[0].isdigit()]
MAJORITY = len(SEEDS) // 2 + 1

# One lock guards all state and all output of a node.
lock = threading.RLock()


def now() -> str:
    return f"{time.time():.6f}"


def log(role: str, text: str) -> None:
    with lock, open(f"{role}log_{options.port}.txt", "a", encoding="utf-8") as file:
        print(now(), text, flush=True)
        print(now(), text, file=file)


def background(work: Callable[..., None], *arguments: object) -> None:
    threading.Thread(target=work, args=arguments, daemon=True).start()


class Link:
    """A connection that carries lines. A broken one reads nothing, and ignores writes."""

    def __init__(self, connection: socket.socket):
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.connection = connection
        self.lines = self.read_lines()

    def read_lines(self) -> Iterator[str]:
        rest = b""
        try:
            while piece := self.connection.recv(4096):
                *complete, rest = (rest + piece).split(b"\n")
                yield from (line.decode(errors="replace").rstrip("\r") for line in complete)
        except OSError:
            return

    def send(self, text: str) -> None:
        try:
            with lock:
                self.connection.sendall(text.encode() + b"\n")
        except OSError:
            pass  # The liveness requests will find out.

    def close(self) -> None:
        try:
            self.connection.shutdown(socket.SHUT_RDWR)
        except OSError:
            pass  # The other side has closed it already.
        self.connection.close()


def ask(address: str, question: str, seconds: float = 5) -> tuple[Optional[Link], str]:
    """Sends a line over a new connection. The answer is empty if none comes in time."""
    ip, port = address.split(":")
    try:
        link = Link(socket.create_connection((ip, int(port)), seconds))
    except OSError:
        return None, ""
    link.send(question)
    answer = next(link.lines, "")
    link.connection.settimeout(None)
    return link, answer


def ask_once(address: str, question: str, seconds: float) -> str:
    link, answer = ask(address, question, seconds)
    if link:
        link.close()
    return answer


def probe(address: str) -> bool:
    return ask_once(address, f"Liveness Request:{now()}:{ME}", 1).startswith("Liveness Reply:")


def accept_forever(server: socket.socket, serve: Callable[[Link], None]) -> None:
    while True:
        background(serve, Link(server.accept()[0]))
