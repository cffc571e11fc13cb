title: A peer processes both messages when two arrive in one TCP read
about: |
  TCP carries a stream of bytes, so on a busy network one read can return two messages. If a program
  opens a new connection for each message, the grader sends the two messages over two connections at
  the same time.
network: { peers: 4 }
steps:
  - start: everything
  - wait-for: has-neighbors
    within: 5s
  - invite: guest 1
  - send: glued
    by: guest 1
    count: 3
  - expect: guest-messages-arrive
    rule: A8
    within: 3s
    points: 3
