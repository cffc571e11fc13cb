title: Requests with a forged sender address cannot make a node flood that address
about: |
  An attacker can forge the sender address of a datagram. A node should therefore send large replies
  only to addresses that it has verified. The classic programs do not verify addresses.
network:
  peers: 1
  files:
    - { name: picture.png, bytes: 30000, at: peer 1 }
steps:
  - start: everything
  - expect: large-answers-rare
  - send: getfile
    file: picture.png
    count: 50
  - expect: file-arrives
  - wait: 2s
