title: Every peer registers with a majority of the seeds
about: |
  With five seeds, a majority is three. Each peer chooses its seeds at random. It keeps the
  connections open, so that it can receive updates and send dead-node messages.
network: { seeds: 5, peers: 6 }
steps:
  - start: everything
  - expect: keeps-seed-connections
    rule: A3
    points: 2
  - expect: seeds-keep-connections
    rule: A3
    points: 1
  - expect: registers-with-majority
    rule: A3
    within: 5s
    points: 5
  - expect: chooses-seeds-at-random
    rule: A3
    within: 5s
    points: 1
  - expect: registrations-logged
    rule: A13
    within: 5s
    points: 2
  - wait: 1 liveness + 3s
