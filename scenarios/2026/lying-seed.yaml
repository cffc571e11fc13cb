title: One seed that is wrong about a peer does not change the lists of the others
about: |
  The lab makes seed 1 lie in the program's own words. It cuts this seed off from two live peers, and
  tells only this seed that they are dead. It also lets a guest register that only this seed can reach.
  The other seeds must find out for themselves before they agree.
limit: 60s + 12 liveness + 12 gossip
steps:
  - start: everything
  - wait-for: overlay-connected
    within: 5s + 2 gossip
  - invite: guests 1-3
    manner: refusing
  - ask: seeds
  - cut: [seed 1, peers 1-2]
  - cut: [guest 4, "seeds 2-3, peers"]
  - expect: living-stay-listed
    about: peers 1-2
    rule: A16
    points: 3
  - expect: newcomers-need-majority
    about: guest 4
    rule: A16
  - send: dead-report
    by: guests 1-3
    to: seed 1
    about: peers 1-2
  - invite: guest 4
    manner: registering
  - wait: 4s + 1 liveness
