title: A peer that joins late registers, gets neighbors and gossips
steps:
  - start: seeds, peers 1-4
  - wait-for: overlay-connected
    within: 5s + 2 gossip
  - start: peer 5
  - expect: registers-with-majority
    about: peer 5
    rule: A3
    within: 5s
    points: 1
  - expect: listed
    about: peer 5
    rule: A2
    within: 5s
    points: 2
  - expect: has-neighbors
    about: peer 5
    rule: A5
    within: 5s
    points: 2
  - expect: gossip-reaches-everyone
    about: peer 5
    rule: A8
    within: 5s + 3 gossip
    points: 3
