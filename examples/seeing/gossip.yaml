# Six peers with few neighbors, so that a message takes several hops. One peer is killed.
peers: 6
forMs: 40000
joinMs: 14400
peer: { gossipIntervalMs: 14400, gossipCount: 0, livenessIntervalMs: 2000, neighborsMin: 2 }
faults:
  - { kind: crash, atMs: 24000, node: peer 3, forMs: null }
