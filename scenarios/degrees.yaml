title: A few peers have many neighbors, and most have few
about: |
  The 2025 edition requires the degrees (numbers of neighbors) to follow a power law. Forty peers
  are too few to fit an exponent, so the grader checks that the degrees are clearly more unequal
  than in a random graph.
network: { peers: 40, messages: 1 }
limit: 120s + 4 gossip
steps:
  - start: everything
  - expect: degrees-unequal
    rule: A6
    within: 10s + 2 gossip
    points: 5
