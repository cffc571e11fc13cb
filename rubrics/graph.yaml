# For programs that gossip over UDP on a fixed graph, without seeds. A node may send a message back
# to its sender, because the classic solution of the assignment does so.
title: Gossip by datagram on a graph
items:
  - id: text-reaches-all
    item: A message that is typed at any node reaches all other nodes
    formerly: [What is typed at any node reaches all others]
    points: 40
    shown-by: [graph/typed-text/text-reaches-everyone, graph/typed-text/text-of-a-leaf]
  - id: shown-once
    item: A node shows each message only once
    formerly: [Each text is shown once]
    points: 20
    shown-by: [graph/typed-text/receipts-logged-once, graph/crossing/receipts-logged-once]
  - id: shows-time-and-sender
    item: A node shows each message with a timestamp and the node that it came from
    formerly: [It is shown with the time and with the node that it came from]
    points: 20
    shown-by: [graph/typed-text/receipts-have-time, graph/typed-text/receipts-name-sender]
  - id: survives-missing-node
    item: When a node is down, messages still reach all nodes that remain connected
    formerly: ["Where a node is away, all that still hang together hear one another"]
    points: 20
    shown-by:
      - graph/one-away/text-without-peer-3
      - graph/one-away/text-without-two
      - graph/critical-node/text-reaches-everyone
advice:
  - id: logs-cut-off
    item: A node logs that it has lost its last neighbor
    formerly: [Whoever has lost its last neighbor writes that down]
    shown-by: [graph/cut-off/cut-off-logged]
  - id: survives-loss
    item: Messages arrive even when some datagrams are lost
    formerly: [Texts arrive though datagrams get lost]
    shown-by:
      - graph/lost-datagrams/text-reaches-everyone
      - graph/lost-datagrams/second-text
      - graph/lost-datagrams/third-text
  - id: partition-heals
    item: A message that is typed during a partition arrives after the partition heals
    formerly: [What was typed during a cut arrives when it has healed]
    shown-by: [graph/healed-cut/text-reaches-everyone]
