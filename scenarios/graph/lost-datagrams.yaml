title: Messages arrive even when 30% of the datagrams are lost
network: { peers: 6, links: [1-2, 1-3, 1-6, 2-4, 2-5, 3-6] }
steps:
  - start: everything
  - wait: 1s
  - expect: receipts-logged-once
    rule: A8
  - lossy: 0.3
  - say: the first of three
    at: peer 4
  - say: the second of three
    at: peer 5
  - say: the third of three
    at: peer 6
  - expect: text-reaches-everyone
    text: the first of three
    rule: A8
    within: 8s
  - expect: text-reaches-everyone
    name: second-text
    text: the second of three
    rule: A8
    within: 8s
  - expect: text-reaches-everyone
    name: third-text
    text: the third of three
    rule: A8
    within: 8s
  # Wait until the last receipts have reached the logs.
  - wait: 1s
