title: The network keeps working while a seed is down, and after the seed restarts
about: |
  The grader kills one of three seeds. The other two are still a majority, so a new peer can join.
  The killed seed then restarts with an empty Peer List, and a peer that joins later can register
  with it.
steps:
  - start: seeds, peers 1-3
  - wait-for: overlay-connected
    within: 5s + 2 gossip
  - expect: keeps-running
    about: peers
    rule: A3
    points: 1
  - kill: seed 1
  - start: peer 4
  - expect: registers-with-majority
    about: peer 4
    rule: A3
    within: 10s
    points: 2
  - expect: has-neighbors
    about: peer 4
    rule: A5
    within: 10s
    points: 1
  - expect: listed
    about: peer 4
    rule: A2
    within: 5s
    points: 1
  - restart: seed 1
  - start: peer 5
  - expect: gossip-reaches-everyone
    about: peer 5
    rule: A8
    within: 10s + 3 gossip
    points: 2
