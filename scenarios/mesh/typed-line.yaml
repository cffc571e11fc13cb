title: A line that is typed at one member reaches every other member exactly once
network: { seeds: 0, peers: 5 }
steps:
  - start: peer 1
  - start: peers 2-5
    knowing: peer 1
  - expect: receipts-logged-once
    rule: A8
  - wait-for: has-neighbors
    count: 4
    within: 20s
  - say: good morning
    at: peer 4
  - expect: text-reaches-everyone
    text: good morning
    rule: A8
    within: 8s
  - expect: receipts-name-sender
    rule: A14
  # Wait long enough for a duplicate to arrive.
  - wait: 1s
