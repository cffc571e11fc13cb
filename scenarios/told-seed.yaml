title: A seed removes a dead peer from its Peer List after a dead-node message
about: |
  The grader kills a peer and at once sends the dead-node message itself. This tests the seeds even
  if the peers report too late or never.
network: { peers: 3 }
steps:
  - start: everything
  - wait-for: overlay-connected
    within: 5s + 2 gossip
  - invite: guest 1
  - kill: peer 2
  - send: dead-report
    by: guest 1
    about: peer 2
  - expect: removed
    about: peer 2
    rule: A12
    within: 5 liveness + 10s
    points: 2
