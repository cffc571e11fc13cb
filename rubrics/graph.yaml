# For programs that gossip by datagram on a given graph, without seeds. Sending a message back to its
# sender is allowed, because the classic program does so.
title: Gossip by datagram on a graph
items:
  - id: text-reaches-all
    item: What is typed at any node reaches all others
    points: 40
    shown-by: [graph/typed-text/text-reaches-everyone, graph/typed-text/text-of-a-leaf]
  - id: shown-once
    item: Each text is shown once
    points: 20
    shown-by: [graph/typed-text/receipts-logged-once, graph/crossing/receipts-logged-once]
  - id: shows-time-and-sender
    item: It is shown with the time and with the node that it came from
    points: 20
    shown-by: [graph/typed-text/receipts-have-time, graph/typed-text/receipts-name-sender]
  - id: survives-missing-node
    item: Where a node is away, all that still hang together hear one another
    points: 20
    shown-by:
      - graph/one-away/text-without-peer-3
      - graph/one-away/text-without-two
      - graph/critical-node/text-reaches-everyone
advice:
  - id: logs-cut-off
    item: Whoever has lost its last neighbor writes that down
    shown-by: [graph/cut-off/cut-off-logged]
  - id: survives-loss
    item: Texts arrive though datagrams get lost
    shown-by:
      - graph/lost-datagrams/text-reaches-everyone
      - graph/lost-datagrams/second-text
      - graph/lost-datagrams/third-text
  - id: partition-heals
    item: What was typed during a cut arrives when it has healed
    shown-by: [graph/healed-cut/text-reaches-everyone]
