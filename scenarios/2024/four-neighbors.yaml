title: A peer connects to at most four other peers, and keeps to the liveness interval
about: |
  Only the 2020 and 2024 editions limit the number of neighbors. The scenario runs ten peers, so
  that a program without the limit chooses more than four. A peer that has chosen four neighbors may
  still accept connections from other peers.
network: { peers: 10, messages: 3 }
steps:
  - start: everything
  - expect: few-neighbors
    count: 4
    rule: A6
    points: 4
  - expect: liveness-interval
    count: 3
    rule: A10
    within: 4 liveness
  - wait-for: has-neighbors
    within: 5s
  - wait: 2 gossip
