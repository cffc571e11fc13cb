# Five peers; one leaves in good order.
peers: 5
forMs: 10000
joinMs: 2000
faults:
  - { kind: leave, atMs: 8000, node: peer 3, forMs: null }
