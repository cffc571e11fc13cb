title: A false dead-node message does not remove a live peer
about: |
  Every edition asks how a malicious peer can abuse dead-node messages, and how to prevent that. The
  older editions let a seed trust every dead-node message. The 2026 edition requires a defense.
steps:
  - start: everything
  - wait-for: overlay-connected
    within: 5s + 2 gossip
  - invite: guest 1
  - expect: living-stay-listed
    rule: A15
    points: 5
  - send: dead-report
    by: guest 1
    about: peer 2
  - wait: 3s
