# Peer 1 cannot reach peer 4 for a while, and reports it. The seeds still reach it.
peers: 5
forMs: 16000
joinMs: 2000
peer: { gossipIntervalMs: 1000, gossipCount: 0, livenessIntervalMs: 1000 }
faults:
  - { kind: cut, atMs: 6000, forMs: 6000, from: [peer 1], to: [peer 4], isOneWay: true }
