title: A node with the wrong key at a known address is refused
about: |
  The grader kills peer 3 and starts a node with a different key at the same address. The new node
  tries to join through a member.
network: { seeds: 0, peers: 4 }
steps:
  - start: peer 1
  - start: peers 2-4
    knowing: peer 1
  - wait-for: has-neighbors
    count: 3
    within: 20s
  - kill: peer 3
  - expect: keeps-neighbors
    about: peers 1-2, peer 4
    rule: A5
  - restart: peer 3
    new: folder
  - expect: strangers-refused
    about: peer 3
    rule: A14
    within: 20s
  - say: among ourselves
    at: peer 1
  - expect: text-reaches-everyone
    about: peer 2, peer 4
    text: among ourselves
    rule: A8
    within: 8s
