# The demands of the course's contract, in the handout's words and order. Below each are defects
# that break it, as changes to the course's solution:
#
#   STAGE RULE, MISTAKE: [FILE, TEXT, REPLACEMENT]
#
# The stage must fail and cite the rule, if one is given. A defect may have a list of changes.
demands:
  "so `build` must make it":
    seed-listens, runs a binary that no build makes: [program.yaml, "python3 seed.py", "./seed"]

  "Hand them in, or let `build` install them":
    seed-listens A1, lacks a library: [seed.py, "peers: list", "import left_at_home\npeers: list"]

  "Both programs get `--port 6001 --config FILE`":
    seed-listens A1, listens at another port: [seed.py, "options.port", "0"]

  "at most 40":
    registers A3, reads only 39 seeds: [node.py, "isdigit()]", "isdigit()][:39]"]
    seed-listens A1, has no room for 40 seeds:
      [seed.py, "peers: list", "assert len(SEEDS) < 40\npeers: list"]

  "`--gossip-interval 5 --liveness-interval 13`":
    liveness A10, asks by the gossip interval:
      [peer.py, "options.liveness_interval", "options.gossip_interval"]

  "may be as short as `0.1`":
    generates A7, gossips at most five times a second:
      [peer.py, "options.gossip_interval", "max(0.2, options.gossip_interval)"]
    liveness A10, asks at most five times a second:
      [peer.py, "options.liveness_interval", "max(0.2, options.liveness_interval)"]

  "read no keyboard input":
    seed-listens A1, waits for a key: [seed.py, "peers: list", "input()\npeers: list"]

  "run until they are killed":
    seed-removes A12, ends when its list is empty:
      [seed.py, "!= dead]", '!= dead]; peers or __import__("os")._exit(0)']

  "a line of UTF-8":
    forwards A8, reads Latin-1: [node.py, 'errors="replace"', '"latin1"']

  'that ends with `\n`':
    seed-lists A2, ends a line with a zero byte: [node.py, '+ b"\n"', '+ b"\0"']

  "at most 1,024 bytes":
    framing, cuts the longest line off:
      [peer.py, "  handle(link, line)", "  handle(link, line[:1022])"]

  "a Peer List may have 100 peers":
    seed-lists A2, cuts a long list off: [seed.py, "[peer]))", "[peer])[:1024])"]
    framing, cuts a long list off: [node.py, "return link, answer", "return link, answer[:1023]"]
    seed-lists A2, keeps only 99 peers:
      [seed.py, "peers.append(peer)", "peers.append(peer); del peers[99:]"]
    framing, draws only from the first 64 peers:
      [peer.py, 'answer.split(",")', 'answer.split(",")[:64]']

  "TCP may split a line":
    framing, drops an unfinished line: [node.py, "(rest + piece)", "piece"]
    framing, decodes each piece on an accepted link:
      - node.py
      - "            *complete"
      - "            if self.connection.getsockname()[1] == options.port: piece = piece.decode(errors=\"replace\").encode()\n                *complete"

  "deliver several at once":
    framing, reads only one report of a piece:
      [node.py, "in complete)", 'in (complete[-1:] if piece.startswith(b"Dead") else complete))']

  "Serve all connections at the same time":
    liveness A10, is deaf while it registers:
      [peer.py, "background(lambda: connect(register()))", "background(connect, register())"]
    framing, lets a neighbor join in the middle of a forwarding:
      - peer.py
      - "            link.send(line)"
      - "            link.send(line); lock.release(); time.sleep(0.0001); lock.acquire()"
    liveness A10, is deaf while it connects:
      [peer.py, "link, answer = ask(peer", "with lock: link, answer = ask(peer"]
    liveness A10, has only 32 threads:
      [node.py, "    threading.Thread(", "    if threading.active_count() < 32: threading.Thread("]

  "answer on the same connection":
    accepts A5, accepts over a new connection:
      [peer.py, 'link.send("New Connect Accepted")', 'ask(found[1], "New Connect Accepted", 0.1)']

  "the first line back is the answer":
    accepts A5, asks for liveness before it accepts:
      - peer.py
      - 'link.send("New Connect Accepted")'
      - 'link.send(f"Liveness Request:{now()}:{ME}"); link.send("New Connect Accepted")'

  "Ignore lines that you do not understand":
    framing, accepts a stranger that has not asked:
      - peer.py
      - "neighbors:\n        return"
      - "neighbors:\n        link.send(\"New Connect Accepted\")"
    framing, answers an unknown line with an error:
      [seed.py, "    link.close()", "        else: link.send(\"Error\")\n    link.close()"]

  "or that lack a field":
    framing, stumbles over a line that lacks a field:
      - peer.py
      - 'line.startswith("Liveness Reply:")'
      - 'line.startswith("Liveness Reply:") and line.split(":")[2]'
    framing, obeys a report without a time: [seed.py, '{ADDRESS}:"', '{ADDRESS}"']
    framing, answers an empty liveness request: [peer.py, "Request:(.+)", "Request:(.*)"]

  "A broken connection must not disturb the others":
    seeds-down A3, dies of its second write to a dead seed:
      [peer.py, "import time", "import signal, time; signal.signal(signal.SIGPIPE, signal.SIG_DFL)"]
    closed-links A11, stops generating after a link has closed:
      - peer.py
      - "            spread(f"
      - "            if any(one.connection.fileno() < 0 for one in neighbors): return\n            spread(f"
    closed-links A5, writes to the number of a closed socket:
      - node.py
      - "self.connection.sendall("
      - '__import__("os").write(vars(self).setdefault("number", self.connection.fileno()), '

  "a quiet one stays open":
    whole-network, keeps a timeout on a link: [node.py, "link.connection.settimeout(None)", "pass"]
    whole-network, lets its seed close a connection after ten seconds:
      - seed.py
      - "    for line in link.lines"
      - "    link.connection.settimeout(10)\n    for line in link.lines"

  "closes a new connection without an answer is down":
    accepts A5, takes a closed connection for an acceptance:
      [peer.py, 'answer == "New Connect Accepted"', '"Refused" not in answer']
    seeds-down A3, counts a seed that has not answered: [peer.py, " or not answer", ""]

  "Act on your start":
    registers A3, sleeps before it registers:
      [peer.py, "connect(register())", "time.sleep(2) or connect(register())"]

  "on each line within a second":
    seed-lists A2, answers after one and a half seconds:
      [seed.py, "    is_welcome =", "    __import__(\"time\").sleep(1.5)\n    is_welcome ="]

  "Handle liveness messages":
    liveness A10, replies after a pause:
      [peer.py, 'link.send(f"Liveness Reply', 'time.sleep(0.3); link.send(f"Liveness Reply']

  "pass over a node that is down, at once":
    seeds-down A3, pauses after a seed that is down:
      [peer.py, "continue", "time.sleep(0.4); continue"]

  "ME is the sender's own":
    connects A4, names the other peer in its request: [peer.py, "From:{ME}", "From:{peer}"]

  "the current time in seconds since 1970":
    generates A7, writes milliseconds: [node.py, "time.time():.6f", "time.time() * 1000:.0f"]
    three-misses A11, reports with the time of its start:
      - [peer.py, "address}:{now()}", "address}:{START}"]
      - [peer.py, "GOSSIP =", "START = now()\nGOSSIP ="]
    logs A13, logs with the time of its start:
      - [node.py, "print(now()", "print(START"]
      - [node.py, "def log(", "START = now()\ndef log("]

  "with one to nine decimals":
    liveness A10, asks with whole seconds:
      [peer.py, "Request:{now()}", "Request:{int(time.time())}"]

  "| registration |":
    registers A3, registers with a title: [peer.py, "ask(seed, ME)", 'ask(seed, "Register:" + ME)']

  "| Peer List |":
    seed-lists A2, puts spaces into its list: [seed.py, '",".join', '", ".join']

  "| connect request |":
    connects A4, puts a space into its request: [peer.py, "From:{ME}", "From: {ME}"]

  "| its answer |":
    accepts A5, adds its address to an acceptance:
      [peer.py, 'send("New Connect Accepted"', 'send("New Connect Accepted" + ":" + ME']

  "| gossip number 3 |":
    generates A7, writes gossip in small letters: [peer.py, "GOSSIP{number}", "gossip{number}"]

  "| liveness request |":
    liveness A10, asks without its address: [peer.py, "Request:{now()}:{ME}", "Request:{now()}"]

  "| reply to":
    liveness A10, replies with its own time:
      [peer.py, "Reply:{found[1]}", "Reply:{now()}:127.0.0.1"]
    liveness A10, drops the port of the asker:
      [peer.py, "Reply:{found[1]}:{ME}", "Reply:{found[1].split(':')[0]}:127.0.0.1:127.0.0.1"]

  "| dead-node report |":
    whole-network A12, sends reports that its seed cannot read:
      [seed.py, '"Dead Node:', '"Dead node:']
    three-misses A11, reports without a time: [peer.py, "address}:{now()}", "address}"]

  "understand both":
    forwards A8, ignores literal gossip:
      [peer.py, "GOSSIP.fullmatch(line)", 'GOSSIP.fullmatch(line) and "GOSSIP" in line']
    three-misses A11, ignores a literal reply on an accepted link:
      - peer.py
      - 'startswith("Liveness Reply:")'
      - 'startswith("Liveness Reply:") and (line.count(":") > 4 or link.connection.getsockname()[1] != options.port)'
    seed-removes A12, ignores a literal report:
      [seed.py, "remove(found[1])", 'line.count(":") > 4 and remove(found[1])']

  "may append `:Hearsay/1`":
    seed-lists A2, ignores a registration with a suffix: [seed.py, "(:Hearsay/1)?", ""]
    accepts A5, ignores a request with a suffix: [peer.py, "re.match(", "re.fullmatch("]
    seed-removes A12, ignores a report with a suffix:
      [seed.py, "remove(found[1])", '"Hearsay" in line or remove(found[1])']

  "a colon with any text":
    forwards A8, ignores gossip with a colon in its text: [peer.py, "(:.*)?", "(:[^:]*)?"]

  "if your seed then finds the dead peer":
    three-misses A12, reports no port to a seed that needs it:
      [peer.py, "Node:{neighbor.address}", "Node:127.0.0.1"]

  "unless it is there already":
    seed-lists A2, lists a peer twice: [seed.py, " and peer not in peers", ""]
    seed-lists A2, takes the start of an address for a listed peer:
      [seed.py, "peer not in peers", 'peer not in ",".join(peers)']

  "every registration with the whole list":
    seed-lists A2, sends a listed peer only the older ones:
      [seed.py, "join(peers if", "join(peers[:peers.index(peer) + 1] if"]

  "oldest peer first":
    seed-lists A2, lists the newest peer first:
      [seed.py, "peers.append(peer)", "peers.insert(0, peer)"]
    seed-removes A12, reorders its list at a removal: [seed.py, "!= dead]", "!= dead][::-1]"]
    seed-removes A12, moves the newest peer into the place of a removed one:
      - seed.py
      - "peers[:] = [peer for peer in peers if peer != dead]"
      - "peers[peers.index(dead)] = peers[-1]; peers.pop()"

  "including the asker":
    seed-lists A2, leaves the asker out: [seed.py, "join(peers if", "join(peers[:-1] if"]

  "It keeps the connection open":
    seed-removes A12, drops the connection at a second report:
      [seed.py, "remove(found[1])", "if found[1] not in peers: break\n            remove(found[1])"]

  "never passes gossip on":
    seed-lists A2, returns gossip:
      [seed.py, "    link.close()", "        else: link.send(line)\n    link.close()"]

  "A report, on any connection":
    seed-removes A12, believes only listed peers:
      - seed.py
      - "remove(found[1])"
      - 'any(":".join(line.split(":")[4:6]) in one for one in peers) and remove(found[1])'

  "removes the dead peer":
    seed-removes A12, removes no peer: [seed.py, "peer != dead", "True"]
    seed-removes A12, also removes a longer address: [seed.py, "peer != dead", "dead not in peer"]
    seed-removes A12, also removes a shorter address: [seed.py, "peer != dead", "peer not in dead"]
    seed-removes A12, removes each peer only once:
      [seed.py, "def remove(", "@__import__(\"functools\").lru_cache\ndef remove("]

  "which may register again":
    seed-removes A12, gives a returning peer its old place:
      - [
          seed.py,
          "peers.append(peer)",
          "peers.append(peer); ever.append(peer); peers.sort(key=ever.index)",
        ]
      - [seed.py, "peers: list", "ever = []\npeers: list"]

  "A closed connection removes no peer":
    seed-lists A2, removes a peer whose connection closes:
      [seed.py, "    link.close()", "    remove(found[1])"]

  "The peer listens, registers":
    registers A3, listens only after it has registered:
      - [peer.py, "connect(register())", "connect(union)"]
      - [peer.py, "server = ", "union = register()\nserver = "]

  "at least ⌊n/2⌋+1":
    registers A3, takes half of the seeds for a majority:
      [node.py, "len(SEEDS) // 2 + 1", "(len(SEEDS) + 1) // 2"]
    connects A5, waits for two seeds of one:
      [node.py, "len(SEEDS) // 2 + 1", "max(2, len(SEEDS) // 2 + 1)"]

  "randomly chosen seeds":
    random-choice A3, always takes the first seeds:
      [peer.py, "random.sample(SEEDS, len(SEEDS))", "SEEDS"]

  "keeps these connections open":
    registers A3, closes the connection to a seed:
      [peer.py, "seeds[seed] = link", "seeds[seed] = link; link.close()"]

  "If a seed is down, it takes another":
    seeds-down A3, tries only a majority: [peer.py, "SEEDS, len(SEEDS)", "SEEDS, MAJORITY"]

  "tries the others again in each liveness interval":
    seeds-down A3, gives up without a majority:
      [peer.py, "time.sleep(options.liveness_interval)\n\n", "return union\n\n"]
    seeds-down A3, tries again after a fixed time:
      [peer.py, "options.liveness_interval)\n\n", "0.5)\n\n"]

  "Meanwhile it serves other nodes as usual":
    seeds-down A3, does not gossip without a majority:
      [peer.py, "has_neighbor.wait()", "while len(seeds) < MAJORITY: time.sleep(0.05)"]
    seeds-down A3, asks no neighbor without a majority:
      - peer.py
      - "def watch_neighbors() -> None:"
      - "def watch_neighbors() -> None:\n    while len(seeds) < MAJORITY: time.sleep(0.05)"
    seeds-down A11, reports nothing without a majority:
      [peer.py, "seed.send(report)", "len(seeds) >= MAJORITY and seed.send(report)"]

  "It must use the later ones too":
    seeds-down A3, ignores a late list if it has a neighbor:
      [peer.py, "wanted = 3", "wanted = 0 if neighbors else 3"]
    seeds-down A3, forgets the earlier lists:
      [peer.py, "        for seed in random", "        union = {}\n        for seed in random"]

  "The peer merges the lists":
    connects A4, keeps only the last list:
      [peer.py, "seeds[seed] = link", "seeds[seed] = link; union = {}"]
    accepts A5, merges only two lists:
      [peer.py, "union[peer] = min", "if len(seeds) < 3: union[peer] = min"]

  "without itself":
    connects A4, connects to itself: [peer.py, "union.pop(ME, None)", "pass"]
    connects A4, takes the last peer of a list for itself:
      [peer.py, "union.pop(ME, None)", "union.popitem()"]

  "draws peers from this union at random":
    random-choice A5, draws the same places of a sorted list:
      - peer.py
      - "    union.pop(ME, None)"
      - "    order = sorted(union); random.Random(1).shuffle(order)\n    union = {peer: 10 ** (4 * at) for at, peer in enumerate(order) if peer != ME}"

  "until two, three or four have accepted":
    connects A4, connects to one peer: [peer.py, "wanted = 3", "wanted = 1"]
    connects A5, connects to five peers: [peer.py, "wanted = 3", "wanted = 5"]

  "or none is left":
    accepts A5, stops at a refusal if it has a neighbor:
      [peer.py, "        elif link:", "        elif neighbors: return\n        elif link:"]

  "is down or refuses is no neighbor":
    accepts A5, takes a refusal for an acceptance:
      [peer.py, ' and answer == "New Connect Accepted"', ""]

  "and is not reported":
    accepts A5, reports a peer that was no neighbor:
      - peer.py
      - "        elif link:"
      - "        elif not link:\n            [one.send(f\"Dead Node:{peer}:{now()}:{ME}\") for one in seeds.values()]\n        else:"
    accepts A5, reports a peer that refuses:
      - peer.py
      - "elif link:"
      - "elif answer:\n            [one.send(f\"Dead Node:{peer}:{now()}:{ME}\") for one in seeds.values()]"

  "Every draw prefers old peers":
    random-choice A6, draws without a preference: [peer.py, "1 / position", "1"]

  "has the weight 1/j^α":
    random-choice A6, counts the positions from the end:
      [peer.py, 'answer.split(",")', 'answer.split(",")[::-1]']
    random-choice A6, counts the positions in a sorted list:
      [peer.py, 'answer.split(",")', 'sorted(answer.split(","))']

  "Choose α between 0.5 and 3":
    random-choice A6, uses the exponent 0.1: [peer.py, "1 / position", "position ** -0.1"]
    random-choice A6, uses the exponent 6: [peer.py, "1 / position", "position ** -6"]

  "The peer accepts connect requests":
    accepts A5, accepts without a word: [peer.py, 'link.send("New Connect Accepted")', "pass"]

  "It may refuse only a neighbor":
    accepts A5, takes the start of an address for a neighbor:
      - peer.py
      - 'link.send("New Connect Accepted")'
      - 'if found[1] not in str(neighbors): link.send("New Connect Accepted")'

  "or when it has eight neighbors":
    accepts A5, is full with seven neighbors:
      - peer.py
      - 'link.send("New Connect Accepted")'
      - 'if len(neighbors) < 7: link.send("New Connect Accepted")'
    closed-links A5, still counts its lost neighbors:
      - [
          peer.py,
          'link.send("New Connect Accepted")',
          'if len(ever) < 8: link.send("New Connect Accepted")',
        ]
      - [peer.py, "has_neighbor.set()", "has_neighbor.set(); ever.add(address)"]
      - [peer.py, "GOSSIP =", "ever = set()\nGOSSIP ="]

  "use this one connection in both directions":
    forwards A8, does not read a link that it has dialed:
      [peer.py, "background(serve, link)", "pass"]

  "ends the link without a report":
    closed-links A5, reports a neighbor that has left:
      [peer.py, "del neighbors[link]", "suspect(link, neighbors[link])"]

  "ten messages, numbered 1 to 10":
    generates A7, counts from zero: [peer.py, "range(1, 11)", "range(10)"]
    generates A7, sends eleven messages: [peer.py, "range(1, 11)", "range(1, 12)"]
    generates A7, counts received messages as its own:
      [peer.py, "GOSSIP{number}", "GOSSIP{len(message_list) + 1}"]

  "one in each gossip interval":
    generates A7, gossips twice as often:
      [peer.py, "options.gossip_interval", "options.gossip_interval / 2"]

  "sends each to all its neighbors":
    generates A7, sends only to its first neighbor:
      [peer.py, "for link in neighbors:", "for link in list(neighbors)[:1]:"]

  "begins within one interval":
    generates A7, begins after two intervals:
      [peer.py, "has_neighbor.wait()", "has_neighbor.wait(); time.sleep(options.gossip_interval)"]

  "a lone peer waits":
    generates A7, does not wait for a neighbor: [peer.py, "has_neighbor.wait()", "pass"]
    generates A7, begins when a stranger connects:
      [peer.py, "    for line in link.lines", "    has_neighbor.set()\n    for line in link.lines"]

  "of each whole gossip line":
    duplicates A8, hashes a message without its time:
      [peer.py, "line.encode()", 'line.split(":", 1)[1].encode()']
    duplicates A8, hashes only 512 bytes: [peer.py, "line.encode()", "line.encode()[:512]"]
    duplicates A8, hashes a trimmed line: [peer.py, "line.encode()", "line.encode().strip()"]

  "has generated or received":
    duplicates A9, forgets its own messages:
      [peer.py, "message_list.add", "sender and message_list.add"]
    duplicates A9, forgets a message that it cannot forward:
      [peer.py, "message_list.add", "if not sender or len(neighbors) > 1: message_list.add"]

  "forwards a new line unchanged":
    forwards A8, trims a message: [peer.py, "link.send(line)", "link.send(line.strip())"]
    duplicates A8, ignores every line with its own address:
      [peer.py, "GOSSIP.fullmatch(line)", "GOSSIP.fullmatch(line) and ME not in line"]

  "to every neighbor except the sender":
    forwards A8, returns a message: [peer.py, "link is not sender", "True"]
    forwards A8, serves only four neighbors:
      [peer.py, "for link in neighbors:", "for link in list(neighbors)[:4]:"]
    forwards A8, also skips the author:
      - peer.py
      - "link is not sender"
      - 'link is not sender and neighbors[link].address + ":" not in line'
    forwards A8, also forwards to seeds:
      [peer.py, "for link in neighbors:", "for link in [*neighbors, *seeds.values()]:"]

  "ignores all later copies":
    duplicates A9, keeps only 2,048 hashes:
      - [peer.py, "set[str] = set()", 'object = __import__("collections").deque(maxlen=2048)']
      - [peer.py, "list.add", "list.append"]
    duplicates A9, forgets its hashes at a death:
      [peer.py, "neighbors.pop(link)", "neighbors.pop(link); message_list.clear()"]
    whole-network A9, forgets a hash after ten seconds:
      - peer.py
      - "message_list.add(digest)"
      - "message_list.add(digest); threading.Timer(10, message_list.remove, [digest]).start()"

  "sends every neighbor one liveness request":
    liveness A10, asks only four neighbors:
      [peer.py, "list(neighbors.items())", "list(neighbors.items())[:4]"]
    liveness A10, asks twice as often:
      [peer.py, "options.liveness_interval", "options.liveness_interval / 2"]

  "It answers the requests of its neighbors":
    liveness A10, answers no neighbor that it has accepted:
      - peer.py
      - 'link.send(f"Liveness Reply'
      - 'if link not in list(neighbors)[2:]: link.send(f"Liveness Reply'

  "any node that connects to it":
    liveness A10, is deaf to strangers when it is full:
      - peer.py
      - "    for line in link.lines:"
      - "    for line in link.lines if len(neighbors) < 8 else []:"

  "no reply when the next is due":
    three-misses A11, does not wait for the third reply:
      [peer.py, "elif not neighbor.check_ends", "if neighbor.unanswered == 3"]

  "Only a reply sets the count back to zero":
    three-misses A11, takes gossip for a reply:
      [peer.py, "spread(line, link)", "spread(line, link); neighbors[link].unanswered = 0"]
    three-misses A11, lets a reply count for all neighbors:
      - peer.py
      - "neighbors[link] = Neighbor(neighbors[link].address)"
      - "for one in neighbors.values(): one.unanswered = 0"
    three-misses A11, lets a reply clear only one miss:
      [peer.py, " = Neighbor(neighbors[link].address)", ".unanswered -= 1"]

  "After three misses in a row":
    three-misses A11, reports after two misses: [peer.py, "unanswered < 3", "unanswered < 2"]
    three-misses A11, reports after four misses: [peer.py, "unanswered < 3", "unanswered < 4"]

  "It closes the link":
    three-misses A11, leaves the link open: [peer.py, "link.close()\n        report", "report"]

  "one report to each seed that it is connected to":
    three-misses A11, reports to one seed:
      [peer.py, "seed.send(report)", "return seed.send(report)"]
    three-misses A11, reports twice:
      [peer.py, "seed.send(report)", "seed.send(report); seed.send(report)"]
    seeds-down A11, does not report to a late seed:
      - [peer.py, "seeds[seed] = link", "seeds[seed] = link; link.is_late = is_late"]
      - [
          peer.py,
          "        for seed in random",
          "        is_late = bool(seeds)\n        for seed in random",
        ]
      - [peer.py, "seed.send(report)", "seed.is_late or seed.send(report)"]
    closed-links A11, does not report a second death of a peer:
      - peer.py
      - 'log("peer", report)'
      - "if neighbor.address in message_list: return\n        message_list.add(neighbor.address)"

  "A closed connection is not yet a death":
    closed-links A11, reports a closed link at once, and then computes:
      - peer.py
      - "handle(link, line)\n"
      - "handle(link, line)\n    if link in neighbors: suspect(link, neighbors[link]); [0 for _ in range(10**7)]\n"

  "each request that cannot be sent is one miss":
    closed-links A11, forgets a closed link without a report:
      [peer.py, "handle(link, line)\n", "handle(link, line)\n    neighbors.pop(link, None)\n"]
    closed-links A11, counts such a request as three misses:
      [peer.py, "unanswered += 1", "unanswered += 1 if link.connection.fileno() >= 0 else 3"]

  "send it a liveness request over a new connection":
    seeds-vote A16, takes a connection for a reply:
      [node.py, "    return ask_once(", '    return bool(ask(address, "", 0.01)[0]) or ask_once(']

  "wait up to one second for the reply":
    peers-check A16, probes too briefly: [node.py, '{ME}", 1)', '{ME}", 0.3)']

  "it sends every other seed":
    seeds-vote A16, removes without a vote: [seed.py, ' and is_agreed("remove", dead)', ""]

  "That seed probes the peer":
    seeds-vote A16, votes by its list:
      [seed.py, "own_vote(found[1], found[2])", '(found[2] in peers) == (found[1] == "remove")']

  "to remove one that does not":
    seeds-vote A16, votes to remove a live peer: [seed.py, ' == (motion == "add")', ""]

  "leaves its own list unchanged":
    seeds-vote A16, lists a peer that it has voted for:
      [seed.py, 'else "no"', 'else "no"; peers.append(found[2])']

  "The asking seed votes in the same way":
    seeds-vote A16, always votes for its own motion:
      [seed.py, "return own_vote(motion, peer)", "return True"]

  "of all n seeds say yes":
    seeds-vote A16, lets a tie win: [seed.py, ">= MAJORITY", ">= MAJORITY - 1"]

  "answers a registration after the vote":
    seeds-vote A16, answers before the vote:
      - [seed.py, 'link.send(",".join(', '(",".join(']
      - [seed.py, "    is_welcome =", "    link.send(\",\".join(peers + [peer]))\n    is_welcome ="]

  "A rejected peer finds itself in that answer":
    seeds-vote A16, leaves a rejected peer out: [seed.py, "peers + [peer]", "peers"]

  "but is not added":
    seeds-vote A16, adds a rejected peer: [seed.py, "is_welcome and ", ""]

  "first sends its other neighbors":
    peers-check A16, asks the suspect too: [peer.py, " - {link}", ""]

  "Each probes the suspect":
    peers-check A16, vouches for any neighbor:
      [peer.py, "probe(suspect)", "suspect in str(neighbors) or probe(suspect)"]

  "One `alive` sets the count back to zero":
    peers-check A16, ignores a witness: [peer.py, "if is_alive:", "if False:"]

  "as soon as all have answered":
    three-misses A11, always waits for two seconds: [peer.py, "neighbor.witnesses and time", "time"]

  "or two seconds have passed":
    peers-check A16, waits for only one second:
      - [peer.py, "monotonic() + 2", "monotonic() + 1"]
      - [peer.py, "2.05", "1.05"]
    peers-check A16, waits for ever: [peer.py, "2.05", "600"]

  "at once to the screen":
    logs A13, prints nothing: [node.py, "print(now(), text, flush=True)", "pass"]
    logs A13, does not flush its file:
      - [node.py, "file=file", "file=BUFFERED"]
      - [node.py, "def log(", "BUFFERED = open(f\"seedlog_{options.port}.txt\", \"a\")\ndef log("]

  "and to `seedlog_PORT.txt`":
    logs A13, writes no file: [node.py, "print(now(), text, file=file)", "pass"]

  "`TIME Registered ADDRESS`":
    logs A13, does not log a returning peer:
      [seed.py, "peers: list", "log = __import__(\"functools\").lru_cache(log)\npeers: list"]

  "a Peer List arrives":
    logs A14, does not log a list without other peers:
      [peer.py, 'log("peer", f"Peer', 'answer == ME or log("peer", f"Peer']
    seeds-down A14, does not log a late list:
      - [
          peer.py,
          "        for seed in random",
          "        is_late = bool(seeds)\n        for seed in random",
        ]
      - [peer.py, 'log("peer", f"Peer', 'is_late or log("peer", f"Peer']

  "as received":
    logs A14, logs a sorted list:
      [peer.py, "List {answer}", "List {','.join(sorted(answer.split(',')))}"]

  "sends a new gossip LINE":
    logs A14, names itself as the sender: [peer.py, "neighbors[sender].address", "ME"]
    logs A14, logs copies too:
      - peer.py
      - "in message_list:"
      - "in message_list:\n        log(\"peer\", f\"Received {line} from {neighbors[sender].address} hash {digest}\")"

  "the seed gets a report, or the peer sends one":
    logs A13, logs only the reports of listed peers:
      [seed.py, 'log("seed", line)', 'found[1] in peers and log("seed", line)']
    logs A14, logs only its first report:
      [peer.py, 'log("peer", report)', 'neighbors and log("peer", report)']

  "with the whole report":
    logs A13, logs a report without its suffix:
      [seed.py, 'log("seed", line', 'log("seed", line.replace(":Hearsay/1", "")']

# These sentences grant a freedom, or say what the grader does.
others:
  - "`program.yaml` has the commands"
  - "`build` is optional"
  - "may still contain one wildcard"
  - "A command may begin with variables"
  - "Your programs get a UTF-8 locale"
  - "virtual environment or jars stay"
  - "The seed may keep a reported peer"
  - "If lists differ, use any"
  - "You need not replace a lost seed"
  - "You decide what to do"
  - "You may add lines"
