title: After a partition heals, both sides and their new members merge into one mesh
about: |
  One new member joins each side during the partition. It knows one member of its own side, and has
  never heard of the other new member.
network: { seeds: 0, peers: 6 }
steps:
  - start: peer 1
  - start: peers 2-4
    knowing: peer 1
  - wait-for: has-neighbors
    count: 3
    within: 20s
  # A peer keeps trying to reconnect to members that were its neighbors for at least one interval.
  - wait: 2 liveness
  - cut: ["peers 1-2, peer 5", "peers 3-4, peer 6"]
  - start: peer 5
    knowing: peer 2
  - start: peer 6
    knowing: peer 3
  - expect: has-neighbors
    name: two-parts
    count: 2
    rule: A5
    within: 20s
  - wait: 4 liveness
  - heal: everything
  - expect: has-neighbors
    name: one-mesh
    count: 5
    rule: A5
    within: 20s
  - say: one again
    at: peer 5
  - expect: text-reaches-everyone
    text: one again
    rule: A8
    within: 8s
