title: A node answers ping, search and getpeerlist requests
about: |
  The grader plays a simple client, called a guest. The guest requests the peer list twice. By the
  second request the node may know the guest as a peer, and must still leave it out of the reply.
network:
  peers: 3
  files:
    - { name: notes.txt, bytes: 2000, at: peer 1 }
steps:
  - start: everything
    knowing: peer 1
  - wait: 2s
  - send: ping
  - send: search
    file: notes.txt
    to: peer 1
  - send: getpeerlist
    to: peer 1
    count: 2
  - expect: pings-answered
  - expect: peers-listed
    count: 2
  - expect: holder-found
