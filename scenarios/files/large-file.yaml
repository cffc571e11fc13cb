title: A large file is transferred in blocks, both to a simple client and to another node
about: |
  The client requests one block after the other, as a simple script would.
network:
  peers: 3
  files:
    - { name: song.mp3, bytes: 500000, at: peer 3 }
    - { name: film.mp4, bytes: 20000000, at: peer 3 }
steps:
  - start: everything
    knowing: peer 1
  - wait: 2s
  - send: getfile
    file: song.mp3
    to: peer 3
  - fetch: film.mp4
    at: peer 2
  - expect: file-arrives
    within: 30s
