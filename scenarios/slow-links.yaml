title: Slow and lossy links do not cause a live peer to be reported as dead
network: { peers: 4 }
steps:
  - start: everything
  - wait-for: overlay-connected
    within: 5s + 2 gossip
  - expect: not-reported
    rule: A11
    points: 2
  - slow: 50ms
    between: [peers, peers]
  - lossy: 0.05
    between: [peer 1, peers 2-4]
  - wait: 3 liveness
  - heal: everything
