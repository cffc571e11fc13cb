title: A peer takes the union of the peer lists that its seeds send
about: |
  The grader plays the five seeds, and five more peers called guests. Each seed lists one guest that
  no other seed lists. A peer that contacts several of these guests must therefore have merged the
  lists.
network: { seeds: 5, peers: 4, guest-seeds: true }
steps:
  - start: peers
  - expect: takes-the-union
    rule: A4
    within: 5s + 1 gossip
    points: 5
  - expect: lists-logged
    rule: A14
    within: 5s
    points: 2
