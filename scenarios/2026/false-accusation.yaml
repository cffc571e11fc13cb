title: Several peers that report a live peer as dead do not remove it
about: |
  Three guests tell all seeds that peer 1 is dead, so counting reports is not enough. Then they report a
  peer that is really dead: seeds that ignore all reports keep this one too.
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
