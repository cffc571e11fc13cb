title: The nodes that remain connected still get messages when a critical node is down
about: |
  The grader kills peer 2, which is the only neighbor of peers 4 and 5. These two peers are cut off,
  so only the other peers must get the message.
network: { peers: 6, links: [1-2, 1-3, 1-6, 2-4, 2-5, 3-6] }
steps:
  - start: everything
  - wait: 1s
  - kill: peer 2
  - say: who is left
    at: peer 1
  - expect: text-reaches-everyone
    about: peer 3, peer 6
    text: who is left
    rule: A8
    within: 8s
