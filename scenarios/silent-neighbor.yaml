title: A neighbor that gossips but never replies to liveness requests is reported as dead
about: |
  The grader plays a peer, called a guest. The guest gossips and keeps its connections open, but it
  never replies to a liveness request.
network: { peers: 4 }
steps:
  - start: everything
  - wait-for: has-neighbors
    within: 5s
  - invite: guest 1
    manner: mute
  - expect: reports-dead
    about: guest 1
    rule: A11
    within: 5 liveness + 15s
    points: 2
