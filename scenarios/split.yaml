title: The peers reconnect after a network partition heals
about: |
  During the partition, the peers on each side declare the peers on the other side dead. After the
  partition heals, the peers must try to reconnect.
network: { seeds: 3, peers: 6 }
steps:
  - start: everything
  - wait-for: overlay-connected
    within: 5s + 2 gossip
  - cut: ["seed 1, peers 1-3", "seeds 2-3, peers 4-6"]
  - wait: 4 liveness + 1s
  - heal: everything
  - expect: overlay-connected
    rule: A6
    within: 5 liveness + 10s
    points: 2
