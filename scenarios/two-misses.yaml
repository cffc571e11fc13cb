title: A peer that misses only two liveness replies is not reported as dead
steps:
  - start: everything
  - wait-for: overlay-connected
    within: 5s + 2 gossip
  - stop: peer 1
    probes: 2
  - expect: not-reported
    about: peer 1
    rule: A11
    points: 4
  - expect: living-stay-listed
    rule: A12
    points: 2
  - wait: 2 liveness
