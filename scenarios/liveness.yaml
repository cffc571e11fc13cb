title: Neighbors exchange liveness requests and replies
network: { peers: 4 }
steps:
  - start: everything
  - wait-for: has-neighbors
    within: 5s
  - expect: asks-neighbors
    rule: A10
    within: 4 liveness + 2s
    points: 4
  - expect: answers-liveness
    rule: A10
    within: 4 liveness + 2s
    points: 3
