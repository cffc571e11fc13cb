title: Messages reach all other nodes when a non-critical node is down
about: |
  Peers 1, 3 and 6 form a triangle, so peers 1 and 6 stay connected while peer 3 is down. After peer
  3 restarts, its messages must reach the other nodes again.
network: { peers: 6, links: [1-2, 1-3, 1-6, 2-4, 2-5, 3-6] }
steps:
  - start: everything
  - wait: 1s
  - kill: peer 3
  - say: without peer 3
    at: peer 6
  - expect: text-reaches-everyone
    name: text-without-peer-3
    text: without peer 3
    rule: A8
    within: 8s
  - restart: peer 3
  - wait: 1s
  - kill: peers 5-6
  - say: without two others
    at: peer 3
  - expect: text-reaches-everyone
    name: text-without-two
    text: without two others
    rule: A8
    within: 8s
