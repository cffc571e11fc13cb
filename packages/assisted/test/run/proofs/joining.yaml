# Processes, registrations, lists and the overlay. proofs.ts explains the keys.
- title: Hearsay joins five seeds
  network: { seeds: 5, peers: 6 }
  steps:
    - start: seeds
    - invite: guest 1
      manner: refusing
    - start: peers
    - expect: keeps-running
      pass: seed 1, seed 2, seed 3 and 8 more ran until the end
    - expect: stays-calm
      about: seeds
      pass: seed 1, seed 2, seed 3 and 2 more kept no processor busy for long
    - expect: keeps-seed-connections
      pass: &kept after \d+ of \d+ registrations, a connection stayed open while nothing disturbed it
    - expect: seeds-keep-connections
      pass: *kept
    - expect: no-self-neighbor
      pass: peer \d logged only others as neighbors
    - expect: refusal-is-no-neighbor
      pass: peer \d did not ignore the refusal of .+
    - expect: few-neighbors
      pass: no peer chose more than [1-4] neighbors at a time; connections .+
    - expect: listens
      pass: seed \d listens
    - expect: registers-with-majority
      pass: peer \d registered with 3 of 5 seeds
    - expect: chooses-seeds-at-random
      pass: peer 1 chose .+, peer \d chose .+
    - expect: has-neighbors
      count: 2
      pass: peer \d is connected to peer .+
    - expect: overlay-connected
      pass: all 6 peers are connected
    - expect: registrations-logged
      pass: seed \d logged its registrations
    - expect: listed
      count: 3
      within: 3s
      pass: peer \d is on [3-5] of \d lists
    - wait: 3s

- title: Hearsay merges the lists of the grader's seeds
  network: { seeds: 5, peers: 2, guest-seeds: true }
  steps:
    - start: peers
    # A peer whose log is not read yet would be judged by its dials.
    - wait: 2s
    - expect: takes-the-union
      pass: the union of peer \d has peers that only one seed listed, from each seed
    - expect: lists-logged
      pass: peer \d got lists from 3 seeds and logged \d+

- title: Hearsay may have only one neighbor
  flags: { peer: --neighbors-min 1 --neighbors-max 1 }
  network: { seeds: 1, peers: 4 }
  steps:
    - start: everything
    - expect: has-neighbors
      count: 2
      within: 3s
      fail: peer \d is connected to (peer \d|no peer), not to 2 peers
    - expect: overlay-connected
      within: 3s
      fail: "the peers form [23] separate groups: .+"

- title: Hearsay chooses five neighbors
  flags: { peer: --neighbors-min 5 }
  network: { seeds: 1, peers: 6 }
  steps:
    - start: seeds, peers 1-5
    - wait-for: has-neighbors
      count: 4
    - start: peer 6
    - expect: few-neighbors
      fail: peer 6 had connected to 5 neighbors at once
    - wait: 3s

- title: The peers prefer old neighbors
  reference: reference
  network: { seeds: 1, peers: 30, messages: 1 }
  steps:
    - start: everything
    - expect: degrees-unequal
      within: 10s
      pass: "the peers have [\\d, ]+ neighbors: more unequal than random networks"

- title: The peers connect to all others
  reference: reference
  replace: [{ in: peer.py, find: PICKS = 3, with: PICKS = 30 }]
  network: { seeds: 1, peers: 10, messages: 1 }
  steps:
    - start: everything
    - expect: degrees-unequal
      fail: "the peers have (9, ){9}9 neighbors: all have equally many"

- title: The peers register with the first two of five seeds
  reference: reference
  replace:
    - { in: peer.py, find: "random.sample(seeds, self.majority)", with: "seeds[:2]" }
  network: { seeds: 5, peers: 6 }
  steps:
    - start: everything
    - expect: registers-with-majority
      within: 3s
      fail: peer \d registered with 2 of 5 seeds; a majority is 3
    - expect: chooses-seeds-at-random
      within: 3s
      fail: 6 peers chose seed [12] and seed [12]

- title: The seeds hang up, and the peers connect to themselves
  reference: reference
  mutants: [seed-hangs-up, own-neighbor]
  network: { seeds: 1, peers: 4 }
  steps:
    - start: everything
    - expect: seeds-keep-connections
      fail: seed 1 closed its connection to peer \d
    - expect: no-self-neighbor
      fail: peer \d logged itself as a neighbor
    - wait: 3s

- title: The peers connect to themselves, and log no neighbor
  reference: reference
  mutants: [own-neighbor]
  replace:
    [&no-neighbor-lines { in: adapter.yaml, find: "Connected to neighbor {peer},", with: never }]
  network: { seeds: 1, peers: 2 }
  steps:
    - start: everything
    - expect: no-self-neighbor
      open: peer \d connected to itself, and no log shows what for
    - wait: 1s

- title: The peers leave a seed early, ignore a refusal, and log no neighbor
  reference: reference
  mutants: [hasty-registration, refusal-ignored]
  replace: [*no-neighbor-lines]
  network: { seeds: 3, peers: 2 }
  steps:
    - start: seeds
    - invite: guest 1
      manner: refusing
    - start: peers
    - expect: keeps-seed-connections
      fail: peer \d closed its connection to seed \d( before the list came)?
    - expect: refusal-is-no-neighbor
      fail: guest 1 refused peer \d, which still treats it as a neighbor
    - expect: no-self-neighbor
      pass: peer \d connected only to others
    - wait: 3s

- title: The peers use only their first list, and log none
  reference: reference
  replace:
    - { in: peer.py, find: "in self.lists.values():", with: "in list(self.lists.values())[:1]:" }
    - { in: peer.py, find: "self.log(f'List from seed", with: "(f'List from seed" }
  network: { seeds: 5, peers: 2, guest-seeds: true }
  steps:
    - start: peers
    - expect: takes-the-union
      within: 3s
      fail: the union of peer \d lacks guest \d, which only seed \d listed
    - expect: lists-logged
      within: 3s
      fail: peer \d got lists from 3 seeds and logged 0

- title: Only the peers' own seeds list them
  reference: reference
  network: { seeds: 3, peers: 1 }
  steps:
    - start: everything
    - expect: listed
      count: 2
      within: 2s
      pass: peer 1 is on 2 of 3 lists
    - expect: listed
      name: listed-by-all
      count: 3
      within: 2s
      fail: peer 1 is on 2 of 3 lists, not on 3

- title: The seed sends gossip in place of its peers
  reference: reference
  replace:
    - in: seed.py
      find: "self.send(connection, ','.join(others + [peer]))"
      with: "self.send(connection, f'{peer}\\n1700000000.5:{self.address}:GOSSIP1')"
  network: { seeds: 1, peers: 1 }
  steps:
    - start: everything
    - expect: seeds-do-not-gossip
      fail: seed 1 sent gossip
    - expect: listed
      within: 2s
      fail: peer 1 is on 0 of 1 list, not on 1

- title: The seed logs only the first registration, and spins after a disconnect
  reference: reference
  mutants: [spinning-seed]
  replace:
    - in: seed.py
      find: "self.log(f'Connection request from {peer}, peers on the list: {len(self.peers)}')"
      with: "self.peers or self.log(f'Connection request from {peer}, the first')"
    - { in: seed.py, find: "self.log(f'Listed", with: "(f'Listed" }
  network: { seeds: 1, peers: 2 }
  steps:
    - start: seeds, peer 1
    - wait-for: listed
    - start: peer 2
    - wait-for: has-neighbors
    - kill: peers
    - wait: 2s
    - expect: stays-calm
      about: seeds
      fail: for [\d.]+ s seed 1 used a processor \d+ % of the time, without much to do
    - expect: registrations-logged
      fail: seed 1 did not log the registration of peer 2

- title: The third peer exits before it listens
  reference: reference
  replace:
    - in: peer.py
      find: "    Peer(parser"
      with: "    if os.getcwd().endswith('3'):\n        raise SystemExit(1)\n    Peer(parser"
  network: { seeds: 1, peers: 3 }
  steps:
    - start: everything
    - expect: listens
      within: 1s
      fail: peer 3 exited before it listened
    - expect: keeps-running
      fail: peer 3 ended \(exit code 1, without any output\)
