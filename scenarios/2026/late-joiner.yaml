title: A peer that joins late is listed and gets neighbors after the seeds have voted
about: |
  The seeds vote on each registration, so the new peer gets more time than in the older editions.
steps:
  - start: seeds, peers 1-4
  - wait-for: overlay-connected
    within: 5s + 2 gossip
  - start: peer 5
  - expect: listed
    about: peer 5
    rule: A2
    within: 15s
  - expect: has-neighbors
    about: peer 5
    rule: A5
    within: 15s
