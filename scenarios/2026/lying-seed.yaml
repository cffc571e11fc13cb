title: One seed that is wrong about a peer cannot change the Peer Lists of the other seeds
about: |
  The grader misleads seed 1, so that this seed makes false claims in the program's own protocol. It
  cuts seed 1 off from four live peers, and tells only seed 1 that they are dead. It also registers
  a guest (a peer that the grader plays) that only seed 1 can reach. The other seeds must check each
  claim themselves before they agree.
limit: 60s + 12 liveness + 12 gossip
steps:
  - start: everything
  - wait-for: overlay-connected
    within: 5s + 2 gossip
  - invite: guests 1-3
    manner: refusing
  - ask: seeds
  - cut: [seed 1, peers 1-4]
  - cut: [guest 4, "seeds 2-3, peers"]
  - expect: living-stay-listed
    about: peers 1-4
    rule: A16
    points: 3
  - expect: newcomers-need-majority
    about: guest 4
    rule: A16
  - send: dead-report
    by: guests 1-3
    to: seed 1
    about: peers 1-4
  - invite: guest 4
    manner: registering
  - wait: 4s + 1 liveness
