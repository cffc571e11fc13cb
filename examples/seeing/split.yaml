# For 40 s, seed 3 and six peers cannot reach the others.
peers: 16
forMs: 50000
joinMs: 2000
peer: { gossipIntervalMs: 2000, gossipCount: 0, livenessIntervalMs: 1000 }
faults:
  - kind: cut
    atMs: 8000
    forMs: 40000
    from: [seed 3, peer 11, peer 12, peer 13, peer 14, peer 15, peer 16]
    to:
      [
        seed 1,
        seed 2,
        peer 1,
        peer 2,
        peer 3,
        peer 4,
        peer 5,
        peer 6,
        peer 7,
        peer 8,
        peer 9,
        peer 10,
      ]
