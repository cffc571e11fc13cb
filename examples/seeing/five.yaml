# Five peers; one is killed.
peers: 5
forMs: 16000
peer: { gossipIntervalMs: 1000, gossipCount: 0, livenessIntervalMs: 1000 }
joinMs: 2000
faults:
  - { kind: crash, atMs: 8000, node: peer 3, forMs: null }
