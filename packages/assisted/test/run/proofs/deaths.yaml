# Liveness, reports and removals. proofs.ts explains the keys.
- title: Hearsay loses its only neighbor
  network: { seeds: 3, peers: 2 }
  steps:
    - start: everything
    - expect: asks-neighbors
      pass: peer \d asked peer \d \d+ times, with pauses of at most [\d.]+ s
    - expect: answers-liveness
      pass: peer \d answered (2 of the last 2|3 of the last 3|4 of the last 4) requests of peer \d
    - expect: liveness-interval
      pass: the median time between a peer's requests was 0.[6-9] s
    - kill: peer 1
    - expect: not-reported
      pass: no peer reported peer 2
    - expect: keeps-neighbors
      pass: neighbors were lost only when a node had ended, was frozen or was cut off
    - expect: three-misses-first
      pass: peer 2 reported peer 1 [\d.]+ s after its death, after 3 rounds of unanswered requests
    - expect: reports-once
      pass: peer 2 reported peer 1 to seed \d once
    - expect: reports-well-formed
      pass: every dead-node message has the dead node, the time and the reporter
    - expect: reports-dead
      pass: peer 2 reported peer 1 to seed \d, [\d.]+ s after its death
    - expect: reports-to-all-its-seeds
      pass: peer 2 reported peer 1 to seed \d and seed \d
    - expect: removed
      pass: seed \d logged that it removed peer 1|peer 1 is not on the list of seed \d
    - expect: dead-messages-logged
      within: 6s
      pass: (peer 2 logged its|seed \d logged the) report of peer 1
    - expect: losses-logged
      pass: peer 2 logged that it lost peer 1
    - expect: cut-off-logged
      pass: peer 2 logged that it is cut off
    - wait: 1 liveness

- title: Hearsay waits for three misses, and its seeds probe an accused peer
  network: &three { seeds: 1, peers: 3 }
  steps:
    - start: everything
    - wait-for: liveness-interval
    - ask: seeds
    - stop: peer 1
      probes: 2
    - expect: not-reported
      about: peer 1
      pass: no peer reported peer 1
    - expect: living-stay-listed
      about: peer 1
      pass: peer 1 stayed on the lists of seed 1
    - stop: peer 2
      probes: 3
    - expect: three-misses-first
      pass: peer \d reported peer 2 [\d.]+ s after it was frozen, after 3 rounds of unanswered requests
    - expect: reports-dead
      about: peer 2
      pass: peer \d reported peer 2 to seed 1, [\d.]+ s after it was frozen
    - invite: guest 1
    - send: dead-report
      about: peer 1
    - wait: 1s

- title: Hearsay reports after two misses
  flags: { peer: --strikes 2 }
  network: *three
  steps:
    - start: everything
    - wait-for: liveness-interval
    - stop: peer 1
      probes: 2
    - expect: not-reported
      about: peer 1
      fail: peer \d reported peer 1 as dead [\d.]+ s after the grader had frozen it, after at most 2 .+
    - expect: three-misses-first
      about: peer 1
      fail: peer \d reported peer 1 .+, after 2 rounds of unanswered requests instead of 3
    - kill: peer 2
    - expect: three-misses-first
      name: killed
      about: peer 2
      open: peer \d reported peer 2 .+, and the run does not show whether it had missed 2 or 3 requests
    - wait: 4 liveness

- title: Hearsay reports after four misses, and its seed trusts every report
  flags: { peer: --strikes 4, seed: --trust-reports }
  network: *three
  steps:
    - start: everything
    - wait-for: liveness-interval
    - stop: peer 1
    - expect: three-misses-first
      fail: peer \d reported peer 1 .+, after 4 rounds of unanswered requests instead of 3
    - wait-for: reports-dead
      within: 7 liveness
    - invite: guest 1
      manner: refusing
    - expect: living-stay-listed
      about: peer 2
      fail: seed 1 removed peer 2, which is alive|peer 2 is alive, but no longer on the list of seed 1
    - send: dead-report
      about: peer 2
    - wait: 1s

- title: Hearsay asks too rarely, and never gives up
  flags: { peer: --liveness-interval 1.6 --strikes 100 }
  network: { seeds: 1, peers: 2 }
  steps:
    - start: everything
    - wait: 7s
    - expect: asks-neighbors
      within: 0.1s
      fail: peer \d sent peer \d no liveness request for [12].\d s
    - expect: liveness-interval
      within: 0.1s
      fail: the median time between a peer's requests was [12].\d s instead of 0.8 s
    - kill: peer 1
    - expect: reports-dead
      fail: no seed got a report of peer 1 in the [\d.]+ s after its death, though peer 2 had it .+
    - expect: losses-logged
      fail: peer 2 did not log that it lost peer 1
    - expect: cut-off-logged
      fail: peer 2 did not log that it lost its last neighbor

- title: Hearsay gives up after one miss on a slow link
  flags: { peer: --strikes 1 }
  network: { seeds: 1, peers: 2 }
  steps:
    - start: everything
    - wait-for: has-neighbors
    - expect: keeps-neighbors
      fail: peer \d lost peer \d, which is alive
    - slow: 2s
      between: [peers, peers]
    - wait: 3 liveness

- title: The peers understand nothing of a read that has several requests
  reference: reference
  replace:
    - in: node.py
      find: "        if messages:\n"
      with: "        if data.count(b'Liveness Request') > 1:\n            return\n        if messages:\n"
  network: { seeds: 1, peers: 2 }
  steps:
    - start: everything
    - wait-for: answers-liveness
    - stop: peer 1
      probes: 2
    - expect: not-reported
      pass: no peer reported peer 1 and peer 2
    - wait: 2 liveness

- title: The peers do not answer their neighbors
  reference: reference
  replace:
    - in: peer.py
      find: "elif title == 'Liveness Request':"
      with: "elif title == 'Liveness Request' and name not in self.neighbors:"
  network: { seeds: 1, peers: 2 }
  steps:
    - start: everything
    - expect: not-reported
      fail: peer \d reported peer \d as dead
    - expect: answers-liveness
      fail: peer \d did not answer 3 liveness requests of peer \d

- title: The peers report again and again, to one seed, in another's name, and the seeds ignore it
  reference: reference
  mutants: [report-to-one-seed, report-at-each-interval, reports-ignored]
  replace:
    - {
        in: peer.py,
        find: "{time.time():.3f}:{self.address}'\n        self.log(f'Reported",
        with: "{time.time():.3f}:{peer}'\n        (f'Reported",
      }
  network: { seeds: 2, peers: 2 }
  steps:
    - start: everything
    - wait-for: has-neighbors
    - kill: peer 1
    - expect: reports-once
      fail: peer 2 reported peer 1 to seed \d \d+ times
    - expect: reports-well-formed
      fail: peer 2 reported peer 1 in the name of peer 1
    - expect: reports-to-all-its-seeds
      within: 7s
      fail: peer 2 reported peer 1 to seed \d, but not to seed \d

- title: The seed ignores a report, and does not log it
  reference: reference
  mutants: [reports-ignored]
  replace: [{ in: seed.py, find: "self.log(f'Dead node message", with: "(f'Dead node message" }]
  network: { seeds: 1, peers: 2 }
  steps:
    - start: everything
    - wait-for: has-neighbors
    - kill: peer 1
    - expect: removed
      within: 6s
      fail: seed 1 got a report of peer 1, but still lists it
    - expect: dead-messages-logged
      within: 6s
      fail: seed 1 did not log the report of peer 1

- title: A minority of Hearsay's seeds votes
  adapter: hearsay-majority
  network: { seeds: 3, peers: 4 }
  steps:
    - start: seeds, peers 1-3
    - { wait-for: listed, count: 3, within: 15s }
    - { invite: guest 1, manner: refusing }
    - kill: seeds 2-3
    - expect: newcomers-need-majority
      about: peer 4
      pass: without a majority, no seed listed peer 4
    - expect: removals-need-majority
      pass: without a majority, no seed removed peer 1
    - start: peer 4
    - kill: peer 1
    - { send: dead-report, about: peer 1, to: seed 1 }
    - wait: 5s

- title: A minority of Hearsay's seeds decides alone
  network: { seeds: 2, peers: 4 }
  steps:
    - start: seeds, peers 1-3
    - wait-for: listed
    - { invite: guest 1, manner: refusing }
    - kill: seed 2
    - expect: newcomers-need-majority
      about: peer 4
      fail: seed 1 listed peer 4, though only 1 of 2 seeds could reach it
    - expect: removals-need-majority
      fail: seed 1 removed peer 1, though only 1 of 2 seeds were running
    - start: peer 4
    - kill: peer 1
    - { send: dead-report, about: peer 1, to: seed 1 }
    - wait: 5s

- title: Hearsay's mesh knows its members by their keys
  adapter: hearsay-mesh
  network: { seeds: 0, peers: 3 }
  steps:
    - start: peer 1
    - { start: peers 2-3, knowing: peer 1 }
    - { wait-for: has-neighbors, count: 2, within: 20s }
    - kill: peer 2
    - { restart: peer 2, new: address }
    - expect: moves-logged
      about: peer 2
      within: 20s
      pass: peer [13] logged that peer 2 has moved
    - kill: peer 3
    - { restart: peer 3, new: folder }
    - expect: strangers-refused
      about: peer 3
      within: 20s
      pass: peer [12] logged that peer 3 has another key

- title: Hearsay's peers have no keys
  network: { seeds: 0, peers: 2 }
  adapter: hearsay-mesh
  replace:
    - { in: the adapter, find: "tls --key peer.key", with: tcp }
    - { in: the adapter, find: "--cert peer.crt --known-peers known.txt ", with: "" }
  steps:
    - start: peer 1
    - { start: peer 2, knowing: peer 1 }
    - { wait-for: has-neighbors, within: 20s }
    - kill: peer 2
    - { restart: peer 2, new: address }
    - expect: moves-logged
      about: peer 2
      within: 3s
      fail: peer 1 did not log that peer 2 has moved
    - kill: peer 2
    - { restart: peer 2, new: folder }
    - expect: strangers-refused
      about: peer 2
      within: 3s
      fail: peer 1 did not log that peer 2 has another key
