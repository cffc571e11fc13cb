title: A file arrives complete even when one of its two providers is killed halfway
network:
  peers: 4
  files:
    - { name: film.mp4, bytes: 30000000, at: peers 3-4 }
steps:
  - start: everything
    knowing: peer 1
  - wait: 2s
  - slow: 20ms
  - fetch: film.mp4
    at: peer 2
  - wait-for: file-half-there
    within: 30s
  - kill: peer 3
  - expect: file-arrives
    within: 40s
