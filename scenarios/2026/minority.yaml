title: A minority of the seeds can neither add nor remove a peer
about: |
  The grader kills two of four seeds, so the remaining two are not a majority. A new peer and a
  guest (a peer that the grader plays) register with them, and another peer is killed and reported.
  The Peer Lists of the two seeds must not change. After the other seeds restart, the new peer
  should be listed.
network: { seeds: 4, peers: 5 }
limit: 60s + 12 liveness + 12 gossip
steps:
  - start: seeds, peers 1-4
  - expect: registers-with-majority
    rule: A3
    within: 15s
  - wait-for: overlay-connected
    within: 5s + 2 gossip
  - invite: guests 1-3
    manner: refusing
  - ask: seeds
  - kill: seeds 3-4
  - expect: newcomers-need-majority
    about: peer 5, guest 4
    rule: A16
    points: 5
  - expect: removals-need-majority
    about: peer 1
    rule: A16
    points: 4
  - invite: guest 4
    manner: registering
  - start: peer 5
  - kill: peer 1
  - send: dead-report
    by: guests 1-3
    to: seeds 1-2
    about: peer 1
  - wait: 4s + 1 liveness
  - ask: seeds 1-2
  - restart: seeds 3-4
  - expect: listed
    about: peer 5
    rule: A2
    within: 5s + 1 liveness
