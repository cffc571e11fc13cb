title: Unencrypted, silent and malformed connections do not disturb the mesh
network: { seeds: 0, peers: 4 }
steps:
  - start: peer 1
  - start: peers 2-4
    knowing: peer 1
  - wait-for: has-neighbors
    count: 3
    within: 20s
  - expect: keeps-neighbors
    rule: A5
  - expect: keeps-running
    rule: A5
  # The guest asks each member for a connection, in plain text.
  - invite: guest 1
  - send: garbage
    to: peers
    count: 20
  - send: silence
    to: peers
    count: 20
  - say: business as usual
    at: peer 4
  - expect: text-reaches-everyone
    text: business as usual
    rule: A8
    within: 8s
  - wait: 4 liveness
