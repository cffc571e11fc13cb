title: Each message is forwarded to all other neighbors, once per link, and reaches all peers
network: { peers: 6 }
steps:
  - start: everything
  - expect: forwards-to-neighbors
    rule: A8
    points: 4
  - expect: not-back-to-sender
    rule: A8
    points: 3
  - expect: once-per-link
    rule: A9
    points: 3
  - expect: forwards-unchanged
    rule: A8
    points: 1
  - wait-for: has-neighbors
    within: 5s
  - expect: gossip-reaches-everyone
    rule: A8
    within: 5s + 4 gossip
    points: 6
  - wait: 3 gossip + 1s
