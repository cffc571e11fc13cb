title: The nodes exchange messages with a node that runs the classic program
about: |
  Peer 2 runs the classic program, which is the simplest solution of the assignment, and all
  messages must pass through it. That program remembers only the last message, sends each message
  back to its sender, and waits one second before each datagram.
network: { peers: 6, links: [1-2, 1-3, 1-6, 2-4, 2-5, 3-6], classic: peer 2 }
steps:
  - start: everything
  - expect: receipts-logged-once
    rule: A8
  - wait: 1s
  - say: here is peer 4
    at: peer 4
  - expect: text-reaches-everyone
    text: here is peer 4
    rule: A8
    within: 10s
  - say: here is the classic one
    at: peer 2
  - expect: text-reaches-everyone
    name: text-of-the-classic-node
    text: here is the classic one
    rule: A8
    within: 10s
  # Wait until the last receipts have reached the logs.
  - wait: 1s
