title: The peers connect to each other and form a connected graph
network: { peers: 8 }
steps:
  - start: everything
  - expect: no-self-neighbor
    rule: A5
    points: 2
  - expect: has-neighbors
    rule: A5
    within: 5s
    points: 3
  - expect: overlay-connected
    rule: A6
    within: 5s + 2 gossip
    points: 5
  - wait: 2 gossip
