# From 3 s to 20 s, the clock of peer 2 is 4.2 s ahead.
peers: 5
forMs: 20000
peer: { gossipIntervalMs: 1000, gossipCount: 0, livenessIntervalMs: 1000 }
faults:
  - { kind: clock, atMs: 3000, node: peer 2, jumpMs: 4200 }
