title: The network follows the whole assignment, with the assignment's real intervals
about: |
  Each peer sends ten gossip messages, one every 5 s, and a liveness request every 13 s. The other
  scenarios use short intervals and check one rule each. This scenario checks the rules together,
  and takes about three minutes.
network: { peers: 6, messages: 10 }
timing: assignment
limit: 5m
steps:
  - start: seeds, peers 1-5
  - expect: living-stay-listed
    rule: A12
    points: 2
  - expect: forwards-to-neighbors
    rule: A8
    points: 2
  - expect: not-back-to-sender
    rule: A8
    points: 2
  - expect: once-per-link
    rule: A9
    points: 2
  - expect: receipts-logged-once
    rule: A8
    points: 1
  - expect: registers-with-majority
    rule: A3
    within: 5s
    points: 2
  - expect: overlay-connected
    rule: A6
    within: 10s
    points: 2
  - expect: gossip-reaches-everyone
    rule: A8
    within: 20s
    points: 2
  - expect: gossip-on-time
    rule: A7
    within: 11 gossip + 5s
    points: 2
  - expect: gossip-count
    rule: A7
    within: 13 gossip + 5s
    points: 2
  - expect: receipts-logged
    rule: A14
    within: 13 gossip + 5s
    points: 2
  - expect: asks-neighbors
    rule: A10
    within: 13 gossip + 5s
    points: 2
  - kill: peer 2
  - stop: peer 3
  - expect: not-reported
    about: peer 3
    rule: A11
    points: 2
  - wait: 1.9 liveness
  - continue: peer 3
  - expect: reports-dead
    about: peer 2
    rule: A11
    within: 3 liveness
    points: 2
  - expect: removed
    about: peer 2
    rule: A12
    within: 3 liveness + 5s
    points: 2
  - start: peer 6
  - expect: has-neighbors
    about: peer 6
    rule: A5
    within: 5s
    points: 1
  - expect: gossip-reaches-everyone
    name: gossip-of-the-latecomer
    about: peer 6
    rule: A8
    within: 10s
    points: 1
  - wait: 20s
  - expect: forwards-to-neighbors
    name: forwards-with-the-latecomer
    rule: A8
    points: 1
  - expect: receipts-logged
    name: receipts-with-the-latecomer
    about: peers 4-5
    rule: A14
    points: 1
