title: A peer that misses only two liveness replies is not reported as dead
steps:
  - start: everything
  - wait-for: overlay-connected
    within: 5s + 2 gossip
  - stop: peer 1
  - expect: not-reported
    about: peer 1
    rule: A11
    points: 4
  - expect: living-stay-listed
    rule: A12
    points: 2
  - wait: 1.9 liveness
  - continue: peer 1
  - wait: 2 liveness
