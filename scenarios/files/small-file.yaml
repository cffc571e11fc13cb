title: A small file arrives in a single reply, as classic clients expect
network:
  peers: 2
  files:
    - { name: notes.txt, bytes: 800, at: peer 1 }
    - { name: picture.png, bytes: 30000, at: peer 2 }
    - { name: empty.txt, bytes: 0, at: peer 2 }
steps:
  - start: everything
    knowing: peer 1
  - send: getfile
    file: notes.txt
    to: peer 1
  - send: getfile
    file: picture.png
    to: peer 2
  - send: getfile
    file: empty.txt
    to: peer 2
    by: guest 2
  - expect: file-arrives
    about: guest 1
    count: 1
  - expect: file-arrives
    name: empty-file
    about: guest 2
    count: 1
