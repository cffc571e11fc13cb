# Peer 8 is cut off and then killed, so no repair brings it what it missed.
peers: 12
forMs: 16000
joinMs: 2000
peer: { gossipIntervalMs: 2000, gossipCount: 0, livenessIntervalMs: 2000, neighborsMin: 2 }
faults:
  - kind: cut
    atMs: 6000
    forMs: 8000
    from: [peer 8]
    to: [peer 1, peer 2, peer 3, peer 4, peer 5, peer 6, peer 7, peer 9, peer 10, peer 11, peer 12]
  - { kind: crash, atMs: 11000, node: peer 8, forMs: null }
