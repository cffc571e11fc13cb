title: A typed message reaches all other nodes, which show it once with its time and sender
about: |
  The scenario runs the six nodes of the assignment's graph. Some nodes receive a message over two
  paths, and must show it only once.
network: { peers: 6, links: [1-2, 1-3, 1-6, 2-4, 2-5, 3-6] }
steps:
  - start: everything
  - expect: receipts-logged-once
    rule: A8
  - wait: 1s
  - say: good morning
    at: peer 1
  - expect: text-reaches-everyone
    text: good morning
    rule: A8
    within: 8s
  - say: here is peer 4
    at: peer 4
  - expect: text-reaches-everyone
    name: text-of-a-leaf
    text: here is peer 4
    rule: A8
    within: 8s
  - expect: receipts-logged
    rule: A14
    within: 10s
  - expect: receipts-have-time
    rule: A14
  - expect: receipts-name-sender
    rule: A14
  # Wait until the last receipts have reached the logs.
  - wait: 1s
