title: Each peer generates ten gossip messages at the set interval
network: { messages: 10 }
steps:
  - start: everything
  - expect: seeds-do-not-gossip
    rule: A2
    points: 1
  - expect: gossip-after-connecting
    rule: A7
    points: 1
  - expect: messages-distinct
    rule: A7
    points: 2
  - expect: gossip-on-time
    rule: A7
    within: 5s + 11 gossip
    points: 3
  - expect: gossip-count
    rule: A7
    within: 5s + 13 gossip
    points: 2
