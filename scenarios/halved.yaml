title: A peer reassembles a message that arrives in two TCP reads
network: { peers: 4 }
steps:
  - start: everything
  - wait-for: has-neighbors
    within: 5s
  - invite: guest 1
  - send: halved
    by: guest 1
    count: 3
  - expect: guest-messages-arrive
    rule: A8
    within: 3s
    points: 3
