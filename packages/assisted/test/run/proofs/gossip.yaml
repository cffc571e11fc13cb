# Gossip and its logs. proofs.ts explains the keys.
- title: Hearsay gossips
  network: { seeds: 1, peers: 3, messages: 6 }
  steps:
    - start: everything
    - expect: seeds-do-not-gossip
      pass: seed 1 sent no gossip
    - expect: gossip-after-connecting
      pass: peer \d had a neighbor for its first message
    - expect: messages-distinct
      pass: the messages of 3 peers are all different
    - expect: gossip-on-time
      pass: peer \d generated a message every 0.[3-5] s
    - expect: gossip-count
      within: 8s
      pass: peer \d generated 6 of 6 messages and no more
    - expect: gossip-reaches-everyone
      pass: \d messages? of peer \d reached all other live peers
    - expect: receipts-logged
      pass: peer \d logged (\d+) of \d+ messages
    - expect: receipts-name-sender
      pass: peer \d logged a sender in \d+ of \d+ receipts?
    - expect: receipts-have-time
      pass: peer \d logged a time in \d+ of \d+ receipts?
    - expect: messages-in-list
      pass: peer \d logged \d+ entries of its message list
    - say: good morning
    - expect: text-reaches-everyone
      text: good morning
      pass: '"good morning" reached peer 2 and peer 3'
    - invite: guest 1
    - send: glued
    - expect: guest-messages-arrive
      pass: the grader's message \d \([\d.]+ s\) reached peer 1, peer 2 and peer 3

- title: Hearsay repairs what a frozen peer has missed
  network: { seeds: 1, peers: 3 }
  steps:
    - start: everything
    - expect: forwards-to-neighbors
      pass: &held this held for \d+ forwarded messages
    - expect: not-back-to-sender
      pass: *held
    - expect: once-per-link
      pass: *held
    - expect: forwards-unchanged
      pass: *held
    - expect: receipts-logged-once
      pass: \d+ messages logged once each
    - expect: not-reported
      about: peer 2
      fail: peer [13] reported peer 2 as dead [\d.]+ s after the grader had frozen it
    - wait-for: has-neighbors
      count: 2
    - stop: peer 2
    - wait: 5 liveness
    - continue: peer 2
    - wait: 17s
    - expect: has-neighbors
      count: 3
      within: 1s
      fail: peer \d is connected to peer \d and peer \d, not to 3 peers

- title: Hearsay gossips during cuts
  network: { seeds: 1, peers: 3 }
  steps:
    - start: everything
    - wait-for: has-neighbors
      count: 2
    - cut: [seeds, peers]
    - expect: gossip-reaches-everyone
      pass: \d messages? of peer \d reached all other live peers
    - cut: [peers 1-2, peer 3]
    - wait: 0.2s
    - expect: gossip-reaches-everyone
      name: across-the-cut
      about: peer 1
      within: 2s
      open: a message of peer 1 reached peer 2, but not peer 3, while links were cut or .+

- title: Hearsay gossips too slowly and too often
  flags: { peer: --gossip-interval 0.8 --gossip-count 6 }
  network: { seeds: 1, peers: 2, messages: 5 }
  steps:
    - start: everything
    - wait: 4s
    - expect: gossip-on-time
      within: 2s
      fail: peer \d generated a message every 0.[7-9] s instead of 0.4 s
    - wait: 0.5s
    - expect: gossip-count
      within: 1s
      fail: peer \d generated 6 of 5 messages, which is too many

- title: The peers forward nothing, drop split messages, and log no time
  reference: reference
  mutants: [no-forwarding, half-messages, no-local-time]
  replace: [{ in: peer.py, find: PICKS = 3, with: PICKS = 1 }]
  network: { seeds: 1, peers: 3 }
  steps:
    - start: everything
    - expect: forwards-to-neighbors
      fail: peer \d got a message from peer \d and did not forward it to peer \d
    - wait-for: overlay-connected
    - say: good morning
      at: peer 3
    - expect: gossip-reaches-everyone
      within: 2s
      fail: 0 messages of peer \d reached all other live peers, not 1
    - expect: text-reaches-everyone
      text: good morning
      within: 2s
      fail: '"good morning" did not reach peer [12]'
    - invite: guest 1
    - send: halved
    - expect: guest-messages-arrive
      within: 2s
      fail: peer 1, peer 2 and peer 3 did not process the grader's message 1 \([\d.]+ s\)
    - expect: receipts-have-time
      within: 2s
      fail: peer \d does not log the time of a message

- title: The peers send each message back and twice, and log duplicates
  reference: reference
  mutants: [back-to-sender, twice-over-a-link, duplicates-logged]
  network: { seeds: 1, peers: 3 }
  steps:
    - start: everything
    - expect: not-back-to-sender
      fail: peer \d sent a message back to .+, where it came from
    - expect: once-per-link
      fail: peer \d sent the same message to peer \d twice
    - expect: receipts-logged-once
      fail: peer \d logged the same message twice
    - wait: 2s

- title: The peers put their own time into what they forward
  reference: reference
  mutants: [new-times]
  network: { seeds: 1, peers: 3 }
  steps:
    - start: everything
    - expect: forwards-unchanged
      fail: 'peer \d changes the time of a message that it forwards: it got ".+" and sent ".+"'
    - wait: 2s

- title: The peers begin at once, with the same message
  reference: reference
  replace:
    - in: peer.py
      find: "        self.register()\n        self.after(self.options"
      with: "        self.make_message()\n        self.after(1, self.register)\n        self.after(self.options"
    - in: peer.py
      find: "{time.time():.3f}:{self.address}:GOSSIP{self.messages_made}{text}"
      with: "1700000000:{self.options.ip}:{self.messages_made}"
  network: { seeds: 1, peers: 2 }
  steps:
    - start: everything
    - expect: gossip-after-connecting
      fail: peer \d generated a message [\d.]+ s before it had a neighbor
    - expect: messages-distinct
      fail: peer \d and peer \d generated the same message
    - wait: 3s

- title: The peers log only odd messages, without their sender, and no list of them
  reference: reference
  replace:
    - in: peer.py
      find: "self.log(f'Received gossip {message} from {sender} at {now}')"
      with: "int(message[-1]) % 2 and self.log(f'Received gossip {message} at {now}')"
    - { in: peer.py, find: "self.log(f'Message list", with: "(f'Message list" }
    - { in: adapter.yaml, find: "{message} from {from} at {clock}", with: "{message} at {clock}" }
  network: { seeds: 1, peers: 2 }
  steps:
    - start: everything
    - wait: 3s
    - expect: receipts-logged
      within: 0.5s
      fail: peer \d logged \d of \d+ messages
    - expect: receipts-name-sender
      within: 0.5s
      fail: peer \d does not log the sender of a message
    - expect: messages-in-list
      within: 0.5s
      fail: peer \d logged 0 entries of its message list
