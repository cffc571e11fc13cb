title: A frozen peer is reported as dead
about: |
  The grader freezes peer 1 with SIGSTOP. The connections of a frozen process stay open, and the
  operating system still accepts new ones, so only the missed liveness replies show the failure. The
  time limit is long, because some programs wait seconds for each reply or ask other peers before
  they report.
steps:
  - start: everything
  - wait-for: overlay-connected
    within: 5s + 2 gossip
  - stop: peer 1
  # The grader sees every request to a frozen peer, so it can count the misses exactly.
  - expect: three-misses-first
    about: peer 1
    rule: A11
    points: 2
  - expect: reports-dead
    about: peer 1
    rule: A11
    within: 4 liveness + 15s
    points: 4
  - expect: removed
    about: peer 1
    rule: A12
    within: 5 liveness + 15s
    points: 2
