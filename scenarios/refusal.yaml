title: A peer that refuses a connection is not counted as a neighbor
network: { peers: 4 }
steps:
  - start: seeds
  - invite: guests 1-2
    manner: refusing
  - start: peers
  - expect: refusal-is-no-neighbor
    rule: A5
    points: 3
  - wait-for: has-neighbors
    within: 5s
  - wait: 1.5 liveness + 1 gossip
