title: No live peer is reported as dead
about: |
  The grader leaves the network undisturbed for longer than it takes to detect a dead peer.
steps:
  - start: everything
  - expect: keeps-running
    rule: A10
    points: 2
  - expect: stays-calm
    rule: A10
    points: 1
  - expect: not-reported
    rule: A11
    points: 3
  - expect: living-stay-listed
    rule: A12
    points: 3
  - wait: 5 liveness + 4s
