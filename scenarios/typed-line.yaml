title: A line that is typed at one peer reaches all other peers
network: { peers: 4 }
steps:
  - start: everything
  - wait-for: overlay-connected
    within: 5s + 2 gossip
  - say: good morning
    at: peer 2
  - expect: text-reaches-everyone
    text: good morning
    rule: A8
    within: 3s
    points: 1
