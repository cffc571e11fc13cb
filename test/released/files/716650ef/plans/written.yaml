rng: 7
seeds: 3
peers: 6
forMs: 90000
seed: { decide: majority, dataDir: true }
peer: { gossipCount: 2, neighborsMin: 2 }
network: { latencyMs: [1, 20], loss: 0.01 }
files: { count: 1, bytes: 5000, fetchIntervalMs: 20000 }
faults:
  - { kind: cut, atMs: 10000, forMs: 8000, from: [peer 1, seed 1], to: [peer 2, peer 3] }
  - { kind: crash, atMs: 20000, forMs: null, node: peer 4, death: silent }
  - { kind: stop, atMs: 25000, forMs: 15000, node: peer 5 }
  - { kind: crash, atMs: 30000, forMs: 5000, node: seed 2 }
  - { kind: leave, atMs: 70000, forMs: null, node: peer 6 }
