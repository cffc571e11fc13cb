# A mutant is a copy of the reference submission with one defect, which the grader must find. It
# must lose exactly the rubric items whose ids are in `loses`. A control is different but correct,
# and must lose nothing. Both are made by replacing texts in a copy of this folder, and each text to
# find must occur exactly once. A mutant with `rubric` has a defect only in that edition, and is
# always graded by that rubric.
mutants:
  - name: no-forwarding
    defect: It logs gossip from others, but does not forward it.
    loses: [forwards-to-all, not-back-to-sender, once-per-link]
    replace:
      - in: peer.py
        find: |2
                  self.remember(message, sender)
                  self.pass_on(message)
        with: |2
                  self.remember(message, sender)

  - name: back-to-sender
    defect: It forwards a message to all neighbors, including its sender.
    loses: [not-back-to-sender]
    replace:
      - in: peer.py
        find: self.message_list[hash_of(message)] = {sender}
        with: self.message_list[hash_of(message)] = set()

  - name: twice-over-a-link
    defect: It sends each message twice to each neighbor.
    loses: [once-per-link]
    replace:
      - in: peer.py
        find: |2
                          self.send(neighbor.connection, message)
        with: |2
                          self.send(neighbor.connection, message)
                          self.send(neighbor.connection, message)

  - name: new-times
    defect: It puts its own time into each message that it forwards, and recognizes messages without it.
    loses: [once-per-link]
    replace:
      - in: peer.py
        find: |2
                  self.remember(message, sender)
                  self.pass_on(message)
        with: |2
                  self.remember(message, sender)
                  self.pass_on(f'{time.time():.3f}:{message.partition(":")[2]}')
      - in: peer.py
        find: hashlib.sha256(message.encode())
        with: hashlib.sha256(message.partition(':')[2].encode())

  - name: duplicates-logged
    defect: It logs every receipt of a message, not only the first.
    loses: [logs-first-receipt]
    replace:
      - in: peer.py
        find: |2
                  if hash_of(message) in self.message_list:
                      return
        with: |2
                  is_old = hash_of(message) in self.message_list
      - in: peer.py
        find: |2
                  self.remember(message, sender)
                  self.pass_on(message)
        with: |2
                  if not is_old:
                      self.remember(message, sender)
                      self.pass_on(message)

  - name: no-local-time
    defect: It logs no time of receipt.
    loses: [logs-time]
    replace:
      - in: peer.py
        find: " at {now}'"
        with: "'"

  - name: colliding-messages
    defect: >-
      Its messages have three fields and whole seconds, so two peers with the same IP send the same
      message, and the second is dropped as a duplicate.
    loses: [messages-distinct]
    replace:
      - in: peer.py
        find: &made |2
                  self.log(f'Made gossip {message}')
        with: |2
                  if not text:
                      message = f'{int(time.time())}:{self.options.ip}:{self.messages_made}'
                  self.log(f'Made gossip {message}')

  - name: eleven-messages
    defect: It sends one message too many.
    loses: [gossips-on-time]
    replace:
      - in: peer.py
        find: self.gossip_rounds < self.options.gossip_count
        with: self.gossip_rounds <= self.options.gossip_count

  - name: nine-messages
    defect: It sends one message too few.
    loses: [gossips-on-time]
    replace:
      - in: peer.py
        find: self.gossip_rounds < self.options.gossip_count
        with: self.gossip_rounds < self.options.gossip_count - 1

  - name: gossip-every-4-seconds
    defect: Its gossip interval is one second too short.
    loses: [gossips-on-time]
    replace:
      # Without these options, the program runs at its own intervals.
      - &own-gossip { in: adapter.yaml, find: " --gossip-interval {gossip-seconds}", with: "" }
      - &own-liveness {
          in: adapter.yaml,
          find: " --liveness-interval {liveness-seconds}",
          with: "",
        }
      - { in: peer.py, find: default=5, with: default=4 }

  - name: gossip-every-6-seconds
    defect: Its gossip interval is one second too long.
    loses: [gossips-on-time]
    replace: [*own-gossip, *own-liveness, { in: peer.py, find: default=5, with: default=6 }]

  - name: liveness-every-12-seconds
    rubric: 2024.yaml
    defect: Its liveness interval is one second too short.
    loses: [probes-and-answers]
    replace: [*own-gossip, *own-liveness, { in: peer.py, find: default=13, with: default=12 }]

  - name: liveness-every-14-seconds
    rubric: 2024.yaml
    defect: Its liveness interval is one second too long.
    loses: [probes-and-answers]
    replace: [*own-gossip, *own-liveness, { in: peer.py, find: default=13, with: default=14 }]

  - name: five-neighbors
    rubric: 2024.yaml
    defect: It connects to five peers, one too many.
    loses: [four-neighbors]
    replace:
      - { in: peer.py, find: PICKS = 3, with: PICKS = 5 }

  - name: dead-after-two-misses
    defect: It reports a neighbor after two unanswered liveness requests, one too few.
    loses: [three-misses-first]
    replace:
      - in: peer.py
        find: neighbor.misses >= self.options.strikes
        with: neighbor.misses >= self.options.strikes - 1

  - name: dead-after-four-misses
    defect: It reports a neighbor after four unanswered liveness requests, one too many.
    loses: [three-misses-first]
    replace:
      - in: peer.py
        find: neighbor.misses >= self.options.strikes
        with: neighbor.misses > self.options.strikes

  - name: dead-after-one-miss
    defect: It reports a neighbor after a single unanswered liveness request.
    loses: [three-misses-first]
    replace:
      - in: peer.py
        find: neighbor.misses >= self.options.strikes
        with: neighbor.misses >= 1

  - name: stopped-process-unnoticed
    defect: It takes an open connection as proof of life, so it never reports a stopped process.
    loses: [reports-frozen-neighbor]
    replace:
      - in: peer.py
        find: "if neighbor.waiting:"
        with: "if neighbor.waiting and not neighbor.connection:"

  - name: neighbors-unasked
    defect: It sends no liveness requests, and takes an open connection as proof of life.
    loses: [probes-and-answers, reports-frozen-neighbor]
    # Without requests, no run shows how many were missed.
    hides: [three-misses-first]
    replace:
      - in: peer.py
        find: "if neighbor.waiting:"
        with: "if neighbor.waiting and not neighbor.connection:"
      - in: peer.py
        find: self.send(self.connect(peer), request)
        with: self.connect(peer)

  - name: refusal-ignored
    defect: It treats a peer that has refused it as a neighbor.
    loses: [refusal-is-no-neighbor]
    replace:
      - in: peer.py
        find: |2
                      self.neighbors.pop(peer, None)
                      self.failed.add(peer)
                      self.find_neighbors()
        with: |2
                      request = f'Liveness Request:{time.time():.3f}:{self.address}'
                      self.add_neighbor(peer, self.dial(peer, request))

  - name: report-to-one-seed
    defect: It reports a dead neighbor only to the first of its seeds.
    loses: [reports-to-all-seeds]
    replace:
      - in: peer.py
        find: |2
                  for connection in self.registrations.values():
                      self.send(connection, report)
        with: |2
                  for connection in list(self.registrations.values())[:1]:
                      self.send(connection, report)

  - name: too-few-seeds
    defect: >-
      It registers with ⌊n/2⌋ seeds, one too few. (The first seed of the file is always one of them, so the
      peers still find each other.)
    loses: [registers-with-majority]
    replace:
      - in: peer.py
        find: len(seeds) // 2 + 1
        with: len(seeds) // 2
      - in: peer.py
        find: random.sample(seeds, self.majority)
        with: "[seeds[0], *random.sample(seeds[1:], self.majority - 1)]"

  - name: hasty-registration
    defect: >-
      It leaves one of its seeds before the list comes. (It never leaves the first seed of the file, so the
      peers still find each other.)
    loses: [chooses-and-keeps-seeds]
    replace:
      - in: peer.py
        find: random.sample(seeds, self.majority)
        with: "[seeds[0], *random.sample(seeds[1:], self.majority - 1)]"
      - in: peer.py
        find: |2
                  for seed in self.chosen:
                      if seed not in self.registrations:
        with: |2
                  ip, port = self.chosen[-1].split(':')
                  with socket.create_connection((ip, int(port))) as hasty:
                      hasty.sendall(f'{self.address}\n'.encode())
                  for seed in self.chosen[:-1]:
                      if seed not in self.registrations:
      - in: peer.py
        find: |2
          import selectors
          import time
        with: |2
          import selectors
          import socket
          import time

  - name: seed-hangs-up
    defect: The seed closes each connection after it has sent the list. Its peers connect again to report.
    loses: [chooses-and-keeps-seeds]
    replace:
      - in: seed.py
        find: |2
                  self.send(connection, ','.join(others + [peer]))
        with: |2
                  self.send(connection, ','.join(others + [peer]))
                  self.after(0.3, lambda: self.close(connection))
      - in: peer.py
        find: |2
                      self.lose_seed(name)
        with: |2
                      pass
      - in: peer.py
        find: |2
                      for connection in self.registrations.values():  # This requests a new list.
                          self.send(connection, self.address)
        with: |2
                      self.registrations.clear()
                      self.register()
      - in: peer.py
        find: |2
                  for connection in self.registrations.values():
                      self.send(connection, report)
        with: |2
                  for seed in self.registrations:
                      self.dial(seed, report)

  - name: hidden-by-the-dead
    defect: The seed tries to reach all peers on its list, and sends an empty one if it cannot.
    loses: [seeds-remove-dead]
    replace:
      - in: seed.py
        find: |2
                  others = [other for other in self.peers if other != peer]
        with: |2
                  others = [other for other in self.peers if other != peer]
                  for other in others:
                      with socket.socket() as probe:
                          ip, port = other.split(':')
                          if probe.connect_ex((ip, int(port))) != 0:
                              others = []
      - in: seed.py
        find: |2
          import re

        with: |2
          import re
          import socket

  - name: report-at-each-interval
    defect: It keeps a dead neighbor, and reports it again at each interval.
    loses: [reports-once]
    replace:
      - in: peer.py
        find: neighbor = self.neighbors.pop(peer)
        with: neighbor = self.neighbors[peer]

  - name: own-neighbor
    defect: It connects to itself when it finds itself in a list.
    loses: [connects-to-peers]
    replace:
      - in: peer.py
        find: " if peer != self.address]"
        with: "]"
      - in: peer.py
        find: |2
                  if not address or address[0] == self.address:
                      return
        with: |2
                  if not address:
                      return
                  if address[0] == self.address:
                      self.send(connection, 'New Connect Accepted')
                      return

  - name: reports-ignored
    defect: The seed logs dead-node messages, but keeps the dead peers on its list.
    loses: [seeds-remove-dead]
    replace:
      - in: seed.py
        find: |2
                      self.review(dead_node[1])
        with: ""

  - name: spinning-seed
    defect: >-
      The seed does not close a connection that a peer has closed, and reads the end of the
      stream in a busy loop.
    loses: [keeps-running]
    replace:
      - in: seed.py
        find: |2
                  self.close(connection)
        with: |2
                  if connection.name not in self.peers:
                      self.close(connection)

  - name: glued-messages
    # Messages of different authors or times can arrive together by chance, and would cost other points.
    defect: >-
      Of several gossip messages that one author made at the same moment and that arrive in one piece, it
      processes only the first.
    loses: [glued-messages]
    replace:
      - in: node.py
        find: |2-
                  for message in messages:
        with: |2-
                  origins = [b':GOSSIP' in one and one.split(b':')[:3] for one in messages]
                  for place, message in enumerate(messages):
                      if origins[place] and origins[place] in origins[:place]:
                          continue

  - name: half-messages
    defect: It drops the beginning of a message whose end arrives later.
    loses: [split-message]
    replace:
      - in: node.py
        find: (connection.unread + data).split(b'\n')
        with: data.split(b'\n')

  - name: half-is-enough
    rubric: 2026.yaml
    defect: Half of the seeds, rounded up, count as a majority.
    loses: [minority-lists-no-peer, minority-removes-no-peer]
    replace:
      - in: voter.py
        find: (len(self.other_seeds) + 1) // 2 + 1
        with: len(self.other_seeds) // 2 + 1

  - name: majority-is-not-enough
    rubric: 2026.yaml
    defect: The seeds need one vote more than a majority, so two of three list no new peer.
    loses: [seed-returns]
    replace:
      - in: voter.py
        find: (len(self.other_seeds) + 1) // 2 + 1
        with: (len(self.other_seeds) + 1) // 2 + 2

  - name: seeds-obey
    rubric: 2026.yaml
    defect: The seeds vote as the proposer does, and remove a peer when another seed has removed it.
    loses: [lying-seed-cannot-remove]
    replace:
      - in: seed.py
        find: self.vote(connection, subject)
        with: self.send(connection, 'Vote:yes')
      - in: voter.py
        find: vote == f'Vote:{state}'
        with: vote in (f'Vote:{state}', 'Vote:yes')
      - in: seed.py
        find: self.review(subject)
        with: self.remove(subject)

  - name: reports-counted
    rubric: 2026.yaml
    defect: A seed that has three reports of a peer votes that it is dead, without a probe.
    loses: [false-accusation]
    replace:
      - in: voter.py
        find: "        self.requests = {}"
        with: |2-
                  self.reported = []
                  self.requests = {}
      - in: voter.py
        find: "        self.request(peer, request, PROBE_SECONDS, hear_reply)"
        with: |2-
                  if self.reported.count(peer) >= 3:
                      self.after(0.5, lambda: then('dead'))
                  else:
                      self.request(peer, request, PROBE_SECONDS, hear_reply)
      - in: seed.py
        find: "            self.review(dead_node[1])"
        with: |2-
                      self.reported.append(dead_node[1])
                      self.after(0.2, lambda: self.review(dead_node[1]))

  - name: reports-believed
    rubric: 2026.yaml
    defect: The seed removes a reported peer at once, as the older editions allow.
    loses: [forged-report, false-accusation, minority-removes-no-peer]
    replace:
      - in: seed.py
        find: self.review(dead_node[1])
        with: self.remove(dead_node[1])

controls:
  - name: three-fields
    difference: Its messages have three fields, as in the assignment, and fractions of seconds.
    replace:
      - in: peer.py
        find: *made
        with: |2
                  if not text:
                      message = f'{time.time():.6f}:{self.options.ip}:{self.messages_made}'
                  self.log(f'Made gossip {message}')

  - name: whole-seconds
    difference: Its messages have whole seconds; the port and the number distinguish them.
    replace:
      - in: peer.py
        find: "{time.time():.3f}:{self.address}:GOSSIP"
        with: "{int(time.time())}:{self.address}:GOSSIP"

  - name: one-seed-more
    difference: It registers with one seed more than a majority, which the assignment allows.
    replace:
      - in: peer.py
        find: random.sample(seeds, self.majority)
        with: random.sample(seeds, min(len(seeds), self.majority + 1))

  - name: no-last-newline
    difference: The last line of its config.txt has no newline.
    replace:
      - in: adapter.yaml
        find: "last-newline: true"
        with: "last-newline: false"
