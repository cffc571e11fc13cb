# Edition of 2026: no single node may add or remove a peer. The lab judges the seeds' agreement by
# the lists that they send; staff judge how peers confirm a suspicion, and the written analysis. Seeds that
# never remove a peer earn nothing for keeping one, so such items also need `some-seed-removes`.
# The total is 120: the older items keep their points, so that corrections of earlier classes stay valid.
title: The edition of 2026
items:
  - id: registers-with-majority
    item: It registers with a majority of the seeds
    points: 7
    # Each registration waits for a vote, so the five seconds of `registration` are too short.
    shown-by: [2026/minority/registers-with-majority]
  - id: chooses-and-keeps-seeds
    item: It draws its seeds by chance and keeps the connections to them
    points: 3
    shown-by:
      - registration/chooses-seeds-at-random
      - registration/keeps-seed-connections
      - registration/seeds-keep-connections
  - id: takes-the-union
    item: It takes the union of their lists
    points: 5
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
  - id: forged-report
    item: No single node can remove a peer that lives
    points: 8
    shown-by: [forged-report/living-stay-listed, 2026/false-accusation/some-seed-removes]
  - id: false-accusation
    item: Several peers together cannot remove a live peer
    points: 3
    shown-by: [2026/false-accusation/living-stay-listed, 2026/false-accusation/some-seed-removes]
  - id: lying-seed-cannot-remove
    item: A lying seed cannot make the others remove a live peer
    points: 4
    shown-by: [2026/lying-seed/living-stay-listed, 2026/false-accusation/some-seed-removes]
  - id: minority-lists-no-peer
    item: Seeds without a majority list no new peer
    points: 7
    shown-by: [2026/minority/newcomers-need-majority]
  - id: minority-removes-no-peer
    item: Seeds without a majority remove no peer
    points: 6
    shown-by: [2026/minority/removals-need-majority, 2026/false-accusation/some-seed-removes]
  - id: gossips-on-time
    item: It gossips at its interval, as often as it is to, and not before it has a neighbor
    points: 5
    shown-by: [gossip/gossip-on-time, gossip/gossip-count, gossip/gossip-after-connecting]
  - id: messages-distinct
    item: No two messages are the same
    points: 3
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
    points: 4
    shown-by: [liveness/asks-neighbors, liveness/answers-liveness]
  - id: reports-killed-neighbor
    item: It reports a neighbor that was killed
    points: 4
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
    shown-by:
      [2026/false-accusation/removed, quiet/living-stay-listed, dead-on-list/living-stay-listed]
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
    shown-by: [2026/late-joiner/listed, 2026/late-joiner/has-neighbors]
  - id: keeps-running
    item: Nothing ends by itself, or keeps a processor busy when somebody hangs up
    points: 2
    shown-by: [quiet/keeps-running, hang-up/stays-calm, hang-up/keeps-running]

advice:
  - id: lying-seed-cannot-add
    item: A lying seed cannot add a peer that the others cannot reach
    shown-by: [2026/lying-seed/newcomers-need-majority]
  - id: listed-after-minority
    item: A peer that registered with a minority is listed when the other seeds return
    shown-by: [2026/minority/listed]
  - id: power-law
    item: The numbers of neighbors follow a power law, with a few that have many
    shown-by: [degrees/degrees-unequal]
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
