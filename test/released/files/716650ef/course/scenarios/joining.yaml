title: Two peers register
about: The first exercise needs no gossip.
network: { seeds: 3, peers: 2 }
steps:
  - start: everything
  - expect: keeps-running
    rule: A3
  - expect: registers-with-majority
    rule: A3
    within: 3s
    points: 5
  - expect: registrations-logged
    name: seeds-log
    rule: A13
    within: 3s
  - expect: lists-logged
    about: peers 1-2
    rule: A14
    within: 1s
