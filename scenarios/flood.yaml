title: The network survives a flood of messages and malformed input
network: { peers: 5 }
steps:
  - start: seeds, peers 1-4
  - wait-for: overlay-connected
    within: 5s + 2 gossip
  - invite: guest 1
  - expect: keeps-running
    rule: A8
    points: 2
  - expect: not-reported
    rule: A11
    points: 2
  - send: garbage
    by: guest 1
    to: everything
  - send: flood
    by: guest 1
    count: 2000
  - wait: 1 liveness + 2s
  - start: peer 5
  - expect: gossip-reaches-everyone
    about: peer 5
    rule: A8
    within: 10s + 3 gossip
    points: 2
