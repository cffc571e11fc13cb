# Mutants are copies of the reference submission with one defect each, which the grader must find.
# Controls are different but correct, and must lose nothing. Each is made by replacing texts in a copy of
# this folder; each text to find must occur exactly once. A mutant with `rubric` has a defect that only
# this edition knows, and is always graded by it.
mutants:
  - name: no-forwarding
    defect: It logs gossip from others, but does not forward it.
    loses:
      - Every message reaches everybody, since each peer passes it on to its other neighbors
    replace:
      - in: peer.py
        find: |2
                  self.remember(message, sender)
                  self.pass_on(message)
        with: |2
                  self.remember(message, sender)

  - name: back-to-sender
    defect: It forwards a message to all neighbors, including its sender.
    loses:
      - It never sends a message back to where it came from
    replace:
      - in: peer.py
        find: self.message_list[hash_of(message)] = {sender}
        with: self.message_list[hash_of(message)] = set()

  - name: twice-over-a-link
    defect: It sends each message twice to each neighbor.
    loses:
      - A message goes over a link once in each direction at most
    replace:
      - in: peer.py
        find: |2
                          self.send(neighbor.connection, message)
        with: |2
                          self.send(neighbor.connection, message)
                          self.send(neighbor.connection, message)

  - name: new-times
    defect: It puts its own time into each message that it forwards, and recognizes messages without it.
    loses:
      - A message goes over a link once in each direction at most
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
    loses:
      - It writes down each message at its first receipt, and only then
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
    loses:
      - With each message it writes down its local time
    replace:
      - in: peer.py
        find: " at {now}'"
        with: "'"

  - name: colliding-messages
    defect: >-
      Its messages have three fields and whole seconds, so two peers with the same IP send the same
      message, and the second is dropped as a duplicate.
    loses:
      - No two messages are the same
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
    loses:
      - It gossips at its interval, as often as it is to, and not before it has a neighbor
    replace:
      - in: peer.py
        find: self.gossip_rounds < self.options.gossip_count
        with: self.gossip_rounds <= self.options.gossip_count

  - name: dead-after-one-miss
    defect: It reports a neighbor after a single unanswered liveness request.
    loses:
      - It calls nobody dead before three misses in a row
    replace:
      - in: peer.py
        find: neighbor.misses >= self.options.strikes
        with: neighbor.misses >= 1

  - name: stopped-process-unnoticed
    defect: It takes an open connection as proof of life, so it never reports a stopped process.
    loses:
      - It notices a neighbor that stands still
    replace:
      - in: peer.py
        find: "if neighbor.waiting:"
        with: "if neighbor.waiting and not neighbor.connection:"

  - name: neighbors-unasked
    defect: It never asks its neighbors whether they live, and takes an open connection as proof of life.
    loses:
      - It asks its neighbors whether they live, and answers when it is asked
      - It notices a neighbor that stands still
    replace:
      - in: peer.py
        find: "if neighbor.waiting:"
        with: "if neighbor.waiting and not neighbor.connection:"
      - in: peer.py
        find: self.send(self.connect(peer), request)
        with: self.connect(peer)

  - name: refusal-ignored
    defect: It treats a peer that has refused it as a neighbor.
    loses:
      - Who refuses a connection is no neighbor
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
    loses:
      - It tells all seeds that it is registered with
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
    loses:
      - It registers with a majority of the seeds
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
    loses:
      - It draws its seeds by chance and keeps the connections to them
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
    loses:
      - It draws its seeds by chance and keeps the connections to them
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
    loses:
      - The seeds take the dead off their lists, and nobody else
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
    loses:
      - It reports a death once, not again and again
    replace:
      - in: peer.py
        find: neighbor = self.neighbors.pop(peer)
        with: neighbor = self.neighbors[peer]

  - name: own-neighbor
    defect: It connects to itself when it finds itself in a list.
    loses:
      - It connects to other peers, and never to itself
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
    loses:
      - The seeds take the dead off their lists, and nobody else
    replace:
      - in: seed.py
        find: |2
                      self.review(dead_node[1])
        with: ""

  - name: spinning-seed
    defect: >-
      The seed does not close a connection that a peer has closed, and reads the end of the
      stream in a busy loop.
    loses:
      - Nothing ends by itself, or keeps a processor busy when somebody hangs up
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
    loses:
      - Messages that come in one piece are all heard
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
    loses:
      - A message that comes in two pieces is one message
    replace:
      - in: node.py
        find: (connection.unread + data).split(b'\n')
        with: data.split(b'\n')

  - name: half-is-enough
    rubric: 2026.yaml
    defect: Half of the seeds, rounded up, count as a majority.
    loses:
      - Seeds without a majority list no new peer
      - Seeds without a majority remove no peer
    replace:
      - in: voter.py
        find: (len(self.other_seeds) + 1) // 2 + 1
        with: len(self.other_seeds) // 2 + 1

  - name: seeds-obey
    rubric: 2026.yaml
    defect: The seeds vote as the proposer does, and remove a peer when another seed has removed it.
    loses:
      - A lying seed cannot make the others remove a live peer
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
    loses:
      - Several peers together cannot remove a live peer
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
    loses:
      - No single node can remove a peer that lives
      - Several peers together cannot remove a live peer
      - Seeds without a majority remove no peer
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

  - name: no-last-newline
    difference: The last line of its config.txt has no newline.
    replace:
      - in: adapter.yaml
        find: "last-newline: true"
        with: "last-newline: false"
