title: Messages that are sent at the same time all arrive, and each is shown once
about: |
  A program that remembers only the last message fails here. When a copy of an older message
  arrives, the program treats it as new.
network: { peers: 6, links: [1-2, 1-3, 1-6, 2-4, 2-5, 3-6] }
steps:
  - start: everything
  - expect: receipts-logged-once
    rule: A8
  - wait: 1s
  - say: this is peer 4
    at: peer 4
  - say: this is peer 6
    at: peer 6
  - say: this is peer 3
    at: peer 3
  - expect: text-reaches-everyone
    text: this is peer 4
    rule: A8
    within: 15s
  - expect: text-reaches-everyone
    name: text-of-peer-6
    text: this is peer 6
    rule: A8
    within: 15s
  - expect: text-reaches-everyone
    name: text-of-peer-3
    text: this is peer 3
    rule: A8
    within: 15s
  - wait: 1s
