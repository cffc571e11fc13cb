# In the 2026 edition, no single node may add or remove a peer. The grader judges whether the seeds
# agree by the Peer Lists that they send. Staff judge how peers confirm a suspicion, and the written
# analysis. A seed that never removes any peer should earn no points for keeping a live one, so
# those items also require `some-seed-removes`. The total is 120, because the older items keep their
# points. Corrections from earlier classes therefore stay valid.
title: The edition of 2026
items:
  - id: registers-with-majority
    item: A peer registers with a majority of the seeds
    formerly: [It registers with a majority of the seeds]
    points: 7
    # The seeds vote on each registration, which takes longer than `registration.yaml` allows.
    shown-by: [2026/minority/registers-with-majority]
  - id: chooses-and-keeps-seeds
    item: A peer chooses its seeds at random, and its connections to them stay open
    formerly: [It draws its seeds by chance and keeps the connections to them]
    points: 3
    shown-by:
      - registration/chooses-seeds-at-random
      - registration/keeps-seed-connections
      - registration/seeds-keep-connections
  - id: takes-the-union
    item: A peer takes the union of the peer lists that its seeds send
    formerly: [It takes the union of their lists]
    points: 5
    shown-by: [union/takes-the-union]
  - id: connects-to-peers
    item: A peer connects to other peers, and never to itself
    formerly: ["It connects to other peers, and never to itself"]
    points: 5
    shown-by: [overlay/has-neighbors, overlay/no-self-neighbor]
  - id: refusal-is-no-neighbor
    item: A peer that refuses a connection is not counted as a neighbor
    formerly: [Who refuses a connection is no neighbor]
    points: 3
    shown-by: [refusal/refusal-is-no-neighbor]
  - id: overlay-connected
    item: The peers form a connected graph
    formerly: [All peers hang together]
    points: 4
    shown-by: [overlay/overlay-connected]
  - id: forged-report
    item: No single node can make the seeds remove a live peer
    formerly: [No single node can remove a peer that lives]
    points: 8
    shown-by: [forged-report/living-stay-listed, 2026/false-accusation/some-seed-removes]
  - id: false-accusation
    item: Several colluding peers cannot make the seeds remove a live peer
    formerly: [Several peers together cannot remove a live peer]
    points: 3
    shown-by: [2026/false-accusation/living-stay-listed, 2026/false-accusation/some-seed-removes]
  - id: lying-seed-cannot-remove
    item: A lying seed cannot make the other seeds remove a live peer
    formerly: [A lying seed cannot make the others remove a live peer]
    points: 4
    shown-by: [2026/lying-seed/living-stay-listed, 2026/false-accusation/some-seed-removes]
  - id: minority-lists-no-peer
    item: A minority of the seeds cannot add a peer to the Peer List
    formerly: [Seeds without a majority list no new peer]
    points: 7
    shown-by: [2026/minority/newcomers-need-majority]
  - id: minority-removes-no-peer
    item: A minority of the seeds cannot remove a peer from the Peer List
    formerly: [Seeds without a majority remove no peer]
    points: 6
    shown-by: [2026/minority/removals-need-majority, 2026/false-accusation/some-seed-removes]
  - id: gossips-on-time
    item: A peer connects to peers if it knows any, then sends ten messages at the set interval
    formerly:
      - It gossips at its interval, as often as it is to, and not before it has a neighbor
      - A peer starts to gossip after it has a neighbor, and sends ten messages at the set interval
    points: 5
    shown-by: [gossip/gossip-on-time, gossip/gossip-count, gossip/gossip-after-connecting]
  - id: messages-distinct
    item: Every gossip message that a peer generates is unique
    formerly: [No two messages are the same]
    points: 3
    shown-by: [gossip/messages-distinct]
  - id: forwards-to-all
    item: A peer forwards each new message to its other neighbors, so that it reaches all peers
    formerly:
      - Every message reaches everybody, since each peer passes it on to its other neighbors
    points: 9
    shown-by: [forwarding/forwards-to-neighbors, forwarding/gossip-reaches-everyone]
  - id: not-back-to-sender
    item: A peer never forwards a message back to the neighbor that sent it
    formerly: [It never sends a message back to where it came from]
    points: 4
    shown-by: [forwarding/not-back-to-sender]
  - id: once-per-link
    item: A message is forwarded unchanged, and crosses a link at most once in each direction
    formerly: [A message goes over a link once in each direction at most]
    points: 3
    shown-by: [forwarding/once-per-link, forwarding/forwards-unchanged]
  - id: glued-messages
    item: A peer processes every message when several arrive in one TCP read
    formerly: [Messages that come in one piece are all heard]
    points: 2
    shown-by: [glued/guest-messages-arrive]
  - id: logs-first-receipt
    item: A peer logs each message once, at its first receipt, and adds it to its Message List
    formerly: ["It writes down each message at its first receipt, and only then"]
    points: 4
    shown-by: [receipts/receipts-logged, receipts/receipts-logged-once, receipts/messages-in-list]
  - id: logs-time
    item: A peer logs a local timestamp with each message that it receives
    formerly: [With each message it writes down its local time]
    points: 2
    shown-by: [receipts/receipts-have-time]
  - id: logs-sender
    item: A peer logs the address of the neighbor that each message came from
    formerly: [With each message it writes down which node it came from]
    points: 2
    shown-by: [receipts/receipts-name-sender]
  - id: probes-and-answers
    item: A peer sends liveness requests to its neighbors, and replies to their requests
    formerly: ["It asks its neighbors whether they live, and answers when it is asked"]
    points: 4
    shown-by: [liveness/asks-neighbors, liveness/answers-liveness]
  - id: reports-killed-neighbor
    item: A peer sends a dead-node message when a neighbor is killed
    formerly: [It reports a neighbor that was killed]
    points: 4
    shown-by: [killed-peer/reports-dead]
  - id: reports-frozen-neighbor
    item: A peer sends a dead-node message when a neighbor is frozen
    formerly: [It notices a neighbor that stands still]
    points: 4
    shown-by: [stopped-peer/reports-dead]
  - id: three-misses-first
    item: A peer reports a neighbor as dead only after three missed liveness replies in a row
    formerly: [It calls nobody dead before three misses in a row]
    points: 4
    shown-by:
      - two-misses/not-reported
      - killed-peer/three-misses-first
      - quiet/not-reported
      - stopped-peer/three-misses-first
  - id: reports-to-all-seeds
    item: A peer sends a complete dead-node message to every seed that it is registered with
    formerly:
      - It tells all seeds that it is registered with
      - A peer sends its dead-node message to every seed that it is registered with
    points: 2
    shown-by: [killed-peer/reports-to-all-its-seeds, killed-peer/reports-well-formed]
  - id: reports-once
    item: A peer reports each dead neighbor only once
    formerly: ["It reports a death once, not again and again"]
    split-from: reports-to-all-seeds
    points: 1
    shown-by: [killed-peer/reports-once]
  - id: seeds-remove-dead
    item: A seed removes dead peers from its Peer List, and keeps live peers on it
    formerly: ["The seeds take the dead off their lists, and nobody else"]
    points: 5
    shown-by:
      [2026/false-accusation/removed, quiet/living-stay-listed, dead-on-list/living-stay-listed]
  - id: logs-membership
    item: Seeds log registrations and dead-node messages, and peers log the lists that they receive
    formerly:
      - Seeds write down registrations and dead-node messages; peers write down the lists they get
    points: 3
    shown-by:
      - registration/registrations-logged
      - killed-peer/dead-messages-logged
      - union/lists-logged
  - id: late-joiner
    item: A peer that joins late is listed by the seeds and gets neighbors
    formerly: [A peer that comes late takes part]
    points: 2
    shown-by: [2026/late-joiner/listed, 2026/late-joiner/has-neighbors]
  - id: keeps-running
    item: No seed or peer exits by itself, and no seed spins in a busy loop after a disconnect
    formerly: ["Nothing ends by itself, or keeps a processor busy when somebody hangs up"]
    points: 2
    shown-by: [quiet/keeps-running, hang-up/stays-calm, hang-up/keeps-running]

advice:
  - id: lying-seed-cannot-add
    item: A lying seed cannot add a peer that the other seeds cannot reach
    formerly: [A lying seed cannot add a peer that the others cannot reach]
    shown-by: [2026/lying-seed/newcomers-need-majority]
  - id: listed-after-minority
    item: A peer that registered while too few seeds were up is listed after the other seeds restart
    formerly: [A peer that registered with a minority is listed when the other seeds return]
    shown-by: [2026/minority/listed]
  - id: power-law
    item: A few peers have more neighbors than chance would give them, as in a power law
    formerly:
      - The numbers of neighbors follow a power law, with a few that have many
      - The degrees of the peers follow a power law, so a few peers have many neighbors
    shown-by: [degrees/degrees-unequal]
  - id: split-message
    item: A peer reassembles a message that arrives in two TCP reads
    formerly: [A message that comes in two pieces is one message]
    shown-by: [halved/guest-messages-arrive]
  - id: silent-neighbor
    item: A neighbor that gossips but never replies to liveness requests is reported as dead
    formerly: [A neighbor that talks but never answers is dead all the same]
    shown-by: [silent-neighbor/reports-dead]
  - id: peer-returns
    item: A peer that was removed as dead can rejoin
    formerly: [A peer that was dead can come back]
    shown-by: [peer-returns/listed, peer-returns/gossip-reaches-everyone]
  - id: seed-returns
    item: The network keeps working while a seed is down, and after the seed restarts
    formerly: ["The network goes on when a seed dies, and when it returns"]
    shown-by:
      - seed-returns/registers-with-majority
      - seed-returns/gossip-reaches-everyone
      - seed-returns/listed
  - id: partition-heals
    item: The peers reconnect after a network partition heals
    formerly: [A network that was split becomes one again]
    shown-by: [split/overlay-connected]
  - id: survives-flood
    item: The network survives a flood of messages and malformed input
    formerly: [A flood and garbage harm nobody]
    shown-by: [flood/keeps-running, flood/not-reported, flood/gossip-reaches-everyone]
