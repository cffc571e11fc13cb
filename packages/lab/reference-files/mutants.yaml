# Mutants with one defect each, and correct variants. Each text to find must occur exactly
# once in its file.
mutants:
  - name: nameless-pong
    defect: Its pong does not say which ping it is for.
    loses: [answers-ping]
    replace:
      - in: node.py
        find: "'pong', replyto=msgid"
        with: "'pong', replyto='pong'"

  - name: asker-listed
    defect: Its peer list includes the peer that requests it.
    loses: [lists-peers]
    replace:
      - in: node.py
        find: " if peer != sender]"
        with: "]"

  - name: own-folder-forgotten
    defect: It does not search its own folder.
    loses: [answers-search, forwards-search]
    replace:
      - in: node.py
        find: self.own if self.path_of(filename) else self.holders.get(filename)
        with: self.holders.get(filename)

  - name: no-passing-on
    defect: It does not forward searches for files that it does not have.
    loses: [forwards-search, search-ends]
    replace:
      - in: node.py
        find: self.peers - {sender}
        with: "[]"

  - name: answers-kept
    defect: It forwards searches, but not the answers.
    loses: [forwards-search]
    replace:
      - in: node.py
        find: self.send(asker, 'searchresult', replyto=replyto, atpeer=atpeer)
        with: pass

  - name: searches-go-round
    defect: It forwards the same search up to three times.
    loses: [search-ends]
    replace:
      - in: node.py
        find: |2
                  self.peers = set()
        with: |2
                  self.peers = set()
                  self.times = collections.Counter()
      - in: node.py
        find: |2
                  elif msgid not in self.askers:  # Otherwise it would circulate forever.
                      self.askers[msgid] = sender
        with: |2
                  elif self.times[msgid] < 3:
                      self.times[msgid] += 1
                      self.askers.setdefault(msgid, sender)

  - name: first-bytes-only
    defect: It sends only the first 4096 bytes of a file.
    loses: [sends-file]
    replace:
      - in: node.py
        find: path.read_bytes()
        with: path.open('rb').read(4096)

  - name: open-folder
    defect: It also sends files outside the shared folder.
    loses: [only-shared-files]
    replace:
      - in: node.py
        find: return path if path.is_relative_to(self.folder) and path.is_file() else None
        with: return path if path.is_file() else None

  - name: ends-without-file
    defect: It exits when a file is requested that it does not have.
    loses: [keeps-running]
    # It exits at the first forbidden file, so the grader cannot ask for the others.
    hides: [only-shared-files]
    replace:
      - in: node.py
        find: |2
                  if path:
        with: |2
                  if not path:
                      raise SystemExit('there is no such file')
                  if path:

controls:
  - name: bytes-for-text
    difference: It sends base64 as msgpack bytes instead of text.
    replace:
      - in: node.py
        find: base64.b64encode(path.read_bytes()).decode()
        with: base64.b64encode(path.read_bytes())
