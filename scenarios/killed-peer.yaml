title: A killed peer is reported to the seeds, and the seeds remove it
about: |
  The grader kills peer 1, so its connections break. Its neighbors must not report it at once,
  because a neighbor counts as dead only after three missed liveness replies in a row. The grader
  picks peer 1 because every later peer can choose it as a neighbor.
steps:
  - start: everything
  - wait-for: overlay-connected
    within: 5s + 2 gossip
  - expect: living-stay-listed
    rule: A12
    points: 2
  - expect: reports-well-formed
    rule: A11
    points: 2
  # Just after a request, a report after one miss would come as late as the earliest correct one.
  - wait: 0.3 liveness
  - kill: peer 1
  - expect: three-misses-first
    about: peer 1
    rule: A11
    points: 2
  - expect: reports-once
    about: peer 1
    rule: A11
    points: 1
  - expect: reports-dead
    about: peer 1
    rule: A11
    within: 4 liveness + 10s
    points: 4
  - expect: removed
    about: peer 1
    rule: A12
    within: 5 liveness + 10s
    points: 4
  - expect: reports-to-all-its-seeds
    about: peer 1
    rule: A11
    within: 5 liveness + 10s
    points: 3
  - expect: dead-messages-logged
    about: peer 1
    rule: A13
    within: 5 liveness + 10s
    points: 2
  - wait: 2.5 liveness
