# Editions of 2024 and 2020: at most four neighbors, dead-node messages may omit the port, and a seed
# trusts every dead-node message.
title: The edition of 2024
items:
  - id: registers-with-majority
    item: It registers with a majority of the seeds
    points: 7
    shown-by: [registration/registers-with-majority]
  - id: chooses-and-keeps-seeds
    item: It draws its seeds by chance and keeps the connections to them
    points: 3
    shown-by:
      - registration/chooses-seeds-at-random
      - registration/keeps-seed-connections
      - registration/seeds-keep-connections
  - id: takes-the-union
    item: It takes the union of their lists
    points: 6
    shown-by: [union/takes-the-union]
  - id: connects-to-peers
    item: It connects to other peers, and never to itself
    points: 5
    shown-by: [overlay/has-neighbors, overlay/no-self-neighbor]
  - id: refusal-is-no-neighbor
    item: Who refuses a connection is no neighbor
    points: 3
    shown-by: [refusal/refusal-is-no-neighbor]
  - id: overlay-connected
    item: All peers hang together
    points: 4
    shown-by: [overlay/overlay-connected]
  - id: four-neighbors
    item: No peer has more than four neighbors
    points: 4
    shown-by: [2024/four-neighbors/few-neighbors]
  - id: gossips-on-time
    item: It gossips at its interval, as often as it is to, and not before it has a neighbor
    points: 5
    shown-by: [gossip/gossip-on-time, gossip/gossip-count, gossip/gossip-after-connecting]
  - id: messages-distinct
    item: No two messages are the same
    points: 4
    shown-by: [gossip/messages-distinct]
  - id: forwards-to-all
    item: Every message reaches everybody, since each peer passes it on to its other neighbors
    points: 9
    shown-by: [forwarding/forwards-to-neighbors, forwarding/gossip-reaches-everyone]
  - id: not-back-to-sender
    item: It never sends a message back to where it came from
    points: 4
    shown-by: [forwarding/not-back-to-sender]
  - id: once-per-link
    item: A message goes over a link once in each direction at most
    points: 3
    shown-by: [forwarding/once-per-link, forwarding/forwards-unchanged]
  - id: glued-messages
    item: Messages that come in one piece are all heard
    points: 2
    shown-by: [glued/guest-messages-arrive]
  - id: logs-first-receipt
    item: It writes down each message at its first receipt, and only then
    points: 4
    shown-by: [receipts/receipts-logged, receipts/receipts-logged-once, receipts/messages-in-list]
  - id: logs-time
    item: With each message it writes down its local time
    points: 2
    shown-by: [receipts/receipts-have-time]
  - id: logs-sender
    item: With each message it writes down which node it came from
    points: 2
    shown-by: [receipts/receipts-name-sender]
  - id: probes-and-answers
    item: It asks its neighbors whether they live, and answers when it is asked
    points: 5
    shown-by:
      - liveness/asks-neighbors
      - liveness/answers-liveness
      - 2024/four-neighbors/liveness-interval
  - id: reports-killed-neighbor
    item: It reports a neighbor that was killed
    points: 5
    shown-by: [killed-peer/reports-dead, killed-peer/reports-well-formed]
  - id: reports-frozen-neighbor
    item: It notices a neighbor that stands still
    points: 4
    shown-by: [stopped-peer/reports-dead]
  - id: three-misses-first
    item: It calls nobody dead before three misses in a row
    points: 4
    shown-by: [two-misses/not-reported, killed-peer/three-misses-first, quiet/not-reported]
  - id: reports-to-all-seeds
    item: It tells all seeds that it is registered with
    points: 2
    shown-by: [killed-peer/reports-to-all-its-seeds]
  - id: reports-once
    item: It reports a death once, not again and again
    formerly: [It tells all seeds that it is registered with]
    points: 1
    shown-by: [killed-peer/reports-once]
  - id: seeds-remove-dead
    item: The seeds take the dead off their lists, and nobody else
    points: 5
    shown-by: [told-seed/removed, quiet/living-stay-listed, dead-on-list/living-stay-listed]
  - id: logs-membership
    item: Seeds write down registrations and dead-node messages; peers write down the lists they get
    points: 3
    shown-by:
      - registration/registrations-logged
      - killed-peer/dead-messages-logged
      - union/lists-logged
  - id: late-joiner
    item: A peer that comes late takes part
    points: 2
    shown-by: [late-joiner/listed, late-joiner/has-neighbors]
  - id: keeps-running
    item: Nothing ends by itself, or keeps a processor busy when somebody hangs up
    points: 2
    shown-by: [quiet/keeps-running, hang-up/stays-calm, hang-up/keeps-running]

advice:
  - id: forged-report
    item: A false dead-node message does not remove a peer that lives
    shown-by: [forged-report/living-stay-listed]
  - id: split-message
    item: A message that comes in two pieces is one message
    shown-by: [halved/guest-messages-arrive]
  - id: silent-neighbor
    item: A neighbor that talks but never answers is dead all the same
    shown-by: [silent-neighbor/reports-dead]
  - id: peer-returns
    item: A peer that was dead can come back
    shown-by: [peer-returns/listed, peer-returns/gossip-reaches-everyone]
  - id: seed-returns
    item: The network goes on when a seed dies, and when it returns
    shown-by: [seed-returns/registers-with-majority, seed-returns/gossip-reaches-everyone]
  - id: partition-heals
    item: A network that was split becomes one again
    shown-by: [split/overlay-connected]
  - id: survives-flood
    item: A flood and garbage harm nobody
    shown-by: [flood/keeps-running, flood/not-reported, flood/gossip-reaches-everyone]
