title: The seeds keep a live peer that several peers falsely report as dead
about: |
  The grader plays three peers, called guests. They tell all seeds that the live peer 1 is dead, so
  a seed that only counts the reports removes it wrongly. Then the grader kills peer 2 and the
  guests report it, so a seed that ignores all reports fails too.
limit: 60s + 12 liveness + 12 gossip
steps:
  - start: everything
  - wait-for: overlay-connected
    within: 5s + 2 gossip
  - invite: guests 1-3
  - ask: seeds
  - expect: living-stay-listed
    about: peer 1
    rule: A16
    points: 2
  - send: dead-report
    by: guests 1-3
    about: peer 1
  - wait: 4s
  - ask: seeds
  - kill: peer 2
  - send: dead-report
    by: guests 1-3
    about: peer 2
  - wait: 2s
  - ask: seeds
  - expect: removed
    about: peer 2
    rule: A12
    within: 5 liveness + 8s
    points: 2
  - expect: removed
    name: some-seed-removes
    about: peer 2
    count: 1
    rule: A12
    within: 5 liveness + 8s
