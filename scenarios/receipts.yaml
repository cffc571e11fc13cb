title: A peer logs each message once, with a local timestamp and the sender's address
steps:
  - start: everything
  - expect: receipts-logged-once
    rule: A8
    points: 3
  - wait-for: has-neighbors
    within: 5s
  - wait: 4 gossip
  - expect: receipts-logged
    rule: A14
    within: 1 gossip + 1s
    points: 3
  - expect: receipts-have-time
    rule: A14
    within: 1 gossip + 1s
    points: 2
  - expect: receipts-name-sender
    rule: A14
    within: 1 gossip + 1s
    points: 2
  - expect: messages-in-list
    rule: A14
    within: 1 gossip + 1s
    points: 2
