title: A 100 MB file arrives complete even when 5% of the datagrams are lost
network:
  peers: 3
  files:
    - { name: film.mp4, bytes: 100000000, at: peer 3 }
limit: 3m
steps:
  - start: everything
    knowing: peer 1
  - wait: 2s
  - lossy: 0.05
  - fetch: film.mp4
    at: peer 2
  - expect: file-arrives
    within: 2m
