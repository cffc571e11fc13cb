"""A seed: it keeps the list of peers and takes no part in gossip.

    python3 seed.py --port 5001

It logs to `seedlog_<port>.txt` and to the terminal.

It receives these messages, one per line:

    127.0.0.1:6001                                          a peer registers, or requests a new list
    Dead Node:127.0.0.1:6003:1709280000.123:127.0.0.1:6001  a peer reports a dead neighbor
    Review:127.0.0.1:6003                                   another seed has removed this peer

Its answer to the first:

    127.0.0.1:6002,127.0.0.1:6003,127.0.0.1:6001            all peers, the requesting one last

It adds or removes a peer only if its own probe and a majority of the seeds agree (`voter.py`).
"""

import argparse
import re

from node import ADDRESS, read_config
from voter import VOTE_SECONDS, Voter

RETRY_SECONDS = 1.0  # Before a vote without a majority is repeated.

# Some programs add more fields, which are ignored.
REGISTRATION = re.compile(r'(\d+\.\d+\.\d+\.\d+:\d+)(:.*)?')
DEAD_NODE = re.compile(r'Dead Node:(\d+\.\d+\.\d+\.\d+:\d+):.*')


class Seed(Voter):
    """The list of peers and their connections."""

    questions = re.compile(rb'[\d.]{7,15}:\d{1,5}(:[\w/]{1,50})?')

    def __init__(self, ip, port, seeds):
        super().__init__(ip, port, f'seedlog_{port}.txt', seeds)
        self.peers = []  # In the order in which they registered.
        self.registrations = {}  # The open connection of each peer, by the peer's address.
        self.suspects = set()  # Listed peers whose removal is being decided.

    def hear(self, connection, message):
        """Handles one message. Unknown messages are ignored."""
        registration = REGISTRATION.fullmatch(message)
        dead_node = DEAD_NODE.fullmatch(message)
        title, _, subject = message.partition(':')
        if connection in self.requests:
            self.finish_request(connection, message)
        elif registration:
            self.register(connection, registration[1])
        elif dead_node:
            self.log(f'Dead node message from {connection.name}: {message}')
            self.review(dead_node[1])
        elif title == 'Review':
            self.send(connection, 'Reviewing')
            self.review(subject)
        elif title == 'Vote Request' and ADDRESS.fullmatch(subject):
            self.vote(connection, subject)

    def register(self, connection, peer):
        """Sends a peer the list, after the vote on it, whatever the outcome."""
        connection.name = peer
        self.registrations[peer] = connection
        self.log(f'Connection request from {peer}, peers on the list: {len(self.peers)}')
        self.admit(connection, peer, lambda: self.send_list(connection, peer))

    def admit(self, connection, peer, then=lambda: None):
        """Lists a peer if a majority finds it alive. Tries again while the peer is connected."""

        def decide(is_agreed):
            if is_agreed and peer not in self.peers:
                self.peers.append(peer)
                self.log(f'Listed {peer}, peers on the list: {len(self.peers)}')
            elif not is_agreed and connection.open:
                self.after(RETRY_SECONDS, lambda: self.admit(connection, peer))
            then()

        def propose(state):
            if state == 'alive':
                self.poll(peer, state, decide)
            else:
                decide(False)

        if peer in self.peers:
            then()
        else:
            self.probe(peer, propose)

    def send_list(self, connection, peer):
        others = [other for other in self.peers if other != peer]
        self.send(connection, ','.join(others + [peer]))

    def review(self, peer):
        """Removes a peer if a majority finds it dead. Tries again while this seed finds it dead."""

        def decide(is_agreed):
            self.suspects.discard(peer)
            if is_agreed:
                self.remove(peer)
                self.tell_seeds(peer)
            else:
                self.after(RETRY_SECONDS, lambda: self.review(peer))

        def propose(state):
            if state == 'dead':
                self.poll(peer, state, decide)
            else:
                self.suspects.discard(peer)

        if peer in self.peers and peer not in self.suspects:
            self.suspects.add(peer)
            self.probe(peer, propose)

    def tell_seeds(self, peer):
        """The other seeds may have got no report. Each holds its own vote."""
        for seed in self.other_seeds:
            self.request(seed, f'Review:{peer}', VOTE_SECONDS, lambda _answer: None)

    def remove(self, peer):
        """Removes a peer from the list and closes its connection.

        A peer that was only suspended notices this and registers again.
        """
        if peer in self.peers:
            self.peers.remove(peer)
            self.log(f'Removed {peer}, peers on the list: {len(self.peers)}')
        if peer in self.registrations:
            self.close(self.registrations.pop(peer))

    def ended(self, connection):
        """A closed connection does not remove its peer; only a report does."""
        if self.registrations.get(connection.name) is connection:
            del self.registrations[connection.name]
        self.finish_request(connection, '')
        self.close(connection)


def main():
    parser = argparse.ArgumentParser(description='Keeps the list of the peers of a network.')
    parser.add_argument('--port', type=int, required=True, help='the port to listen on')
    parser.add_argument('--ip', default='127.0.0.1', help='the IP to listen on')
    options = parser.parse_args()
    seeds = read_config()
    seed = Seed(options.ip, options.port, seeds)
    seed.log(f'Seed {seed.address} is listening, seeds in config.txt: {len(seeds)}')
    seed.run()


if __name__ == '__main__':
    main()
