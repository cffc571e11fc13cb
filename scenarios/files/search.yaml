title: A search is forwarded until it finds the file, and does not circulate forever
network:
  peers: 5
  files:
    - { name: notes.txt, bytes: 2000, at: peer 5 }
steps:
  - start: peer 1
  - start: peers 2-3
    knowing: peer 1
  - start: peers 4-5
    knowing: peer 3
  - wait: 2s
  - expect: searches-pass-once
  - send: search
    file: notes.txt
    to: peers 1-3
  # No node has this file, so the search reaches every node.
  - send: search
    file: nowhere.txt
    to: peer 4
  - expect: holder-found
    about: peers 1-3
  - expect: searches-passed-on
  - wait: 2s
