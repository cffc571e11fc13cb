title: A seed keeps listing the live peers while a dead peer is on its Peer List
about: |
  Peer 3 is killed right after it has registered, so it is still on the Peer Lists when peer 4
  joins. A seed that fails to reach peer 3 must keep working, and must still list all live peers.
network: { peers: 4 }
steps:
  - start: seeds, peers 1-3
  - wait-for: listed
    within: 5s
  - expect: living-stay-listed
    about: peers 1-2
    rule: A12
    points: 2
  - kill: peer 3
  - start: peer 4
  - expect: registers-with-majority
    about: peer 4
    rule: A3
    within: 5s
    points: 1
