title: Five peers form a full mesh, although each joins through only one member
network: { seeds: 0, peers: 5 }
steps:
  - start: peer 1
  - start: peers 2-3
    knowing: peer 1
  - start: peer 4
    knowing: peer 2
  - start: peer 5
    knowing: peer 4
  # On a busy machine a request can time out; it is repeated five seconds later.
  - expect: has-neighbors
    count: 4
    rule: A5
    within: 20s
  - expect: keeps-running
    rule: A5
