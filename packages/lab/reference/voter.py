"""How seeds agree: a list changes only if a majority of all seeds finds the same.

    Vote Request:127.0.0.1:6001     is this peer alive?
    Vote:alive                      the answer after the seed's own probe, or `Vote:dead`

A seed counts only answers on connections that it has opened to the addresses in config.txt, so no
other node can vote, and no seed can vote twice.
"""

import time

from node import Node

PROBE_SECONDS = 1.0  # Timeout for a peer's answer.
VOTE_SECONDS = 1.5  # Timeout for a seed's answer, which includes its probe.


class Voter(Node):
    """Probes peers, and asks the other seeds what they find."""

    def __init__(self, ip, port, log_file, seeds):
        super().__init__(ip, port, log_file)
        self.other_seeds = set(seeds) - {self.address}
        self.majority = (len(self.other_seeds) + 1) // 2 + 1
        self.requests = {}  # What to call with the answer, by connection.

    def request(self, address, message, seconds, then):
        """Calls `then` once, with the answer, or with an empty text if none arrives in time."""
        connection = self.dial(address, message)
        self.requests[connection] = then
        self.after(seconds, lambda: self.finish_request(connection, ''))

    def finish_request(self, connection, answer):
        if connection in self.requests:
            self.close(connection)
            self.requests.pop(connection)(answer)

    def probe(self, peer, then):
        """Calls `then` with 'alive' or 'dead'."""

        def hear_reply(reply):
            then('alive' if reply.startswith('Liveness Reply:') else 'dead')

        request = f'Liveness Request:{time.time():.3f}:{self.address}'
        self.request(peer, request, PROBE_SECONDS, hear_reply)

    def vote(self, connection, peer):
        """Answers another seed with what this one finds."""
        self.probe(peer, lambda state: self.send(connection, f'Vote:{state}'))

    def poll(self, peer, state, then):
        """Asks the other seeds about a peer that this one has found in this state.

        Calls `then` once, with whether a majority agrees.
        """
        votes = []

        def count(vote):
            if sum(votes) >= self.majority:
                return
            votes.append(vote == f'Vote:{state}')
            if sum(votes) >= self.majority:
                then(True)
            elif len(votes) > len(self.other_seeds):
                self.log(f'Votes that {peer} is {state}: {sum(votes)}, needed: {self.majority}')
                then(False)

        count(f'Vote:{state}')
        for seed in self.other_seeds:
            self.request(seed, f'Vote Request:{peer}', VOTE_SECONDS, count)
