title: All members detect a killed member, and reconnect after it restarts
about: |
  The grader gives the restarted member no addresses. The members must reconnect to the addresses
  that they remember.
network: { seeds: 0, peers: 4 }
steps:
  - start: peer 1
  - start: peers 2-4
    knowing: peer 1
  - wait-for: has-neighbors
    count: 3
    within: 20s
  - kill: peer 1
  - expect: losses-logged
    about: peer 1
    rule: A14
    within: 4 liveness + 5s
  - say: without peer 1
    at: peer 2
  - expect: text-reaches-everyone
    text: without peer 1
    rule: A8
    within: 8s
  - expect: has-neighbors
    name: the-others-stay-whole
    count: 2
    rule: A5
    within: 20s
  - restart: peer 1
  - expect: has-neighbors
    name: whole-again
    count: 3
    rule: A5
    within: 20s
