title: A node logs that it has lost its last neighbor
about: |
  The grader kills peer 2, which is the only neighbor of peers 4 and 5. Both peers send a message
  first, because with UDP only traffic shows that two nodes are neighbors. The classic program does
  not detect the loss.
network: { peers: 6, links: [1-2, 1-3, 1-6, 2-4, 2-5, 3-6] }
steps:
  - start: everything
  - wait: 1s
  - say: here is peer 4
    at: peer 4
  - wait-for: text-reaches-everyone
    text: here is peer 4
    within: 8s
  - say: here is peer 5
    at: peer 5
  - wait-for: text-reaches-everyone
    text: here is peer 5
    within: 8s
  - kill: peer 2
  - expect: cut-off-logged
    about: peers 4-5
    rule: A14
    within: 5 liveness + 3s
