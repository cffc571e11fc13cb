title: A message that is typed during a partition arrives after the partition heals
about: |
  The partition lasts until peers 1 and 2 have declared each other dead. The classic program never
  sends a message again.
network: { peers: 6, links: [1-2, 1-3, 1-6, 2-4, 2-5, 3-6] }
limit: 2m
steps:
  - start: everything
  - expect: receipts-logged-once
    rule: A8
  - wait: 1s
  - cut: [peer 1, peer 2]
  - wait: 5 liveness
  - say: from the other part
    at: peer 4
  - wait: 1s
  - heal: everything
  - expect: text-reaches-everyone
    about: peer 3, peer 6
    text: from the other part
    rule: A8
    within: 40s
  # Wait until the last receipts have reached the logs.
  - wait: 1s
