# A thousand peers, of which ten send messages; two are killed.
peers: 1000
talkers: 10
forMs: 40000
joinMs: 10000
peer: { livenessIntervalMs: 3000 }
faults:
  - { kind: crash, atMs: 20000, node: peer 300, forMs: null }
  - { kind: crash, atMs: 22000, node: peer 700, forMs: null }
