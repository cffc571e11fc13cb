edition: 2025
language: Python
about: "Four bytes of length, then a pickled tuple; one program for both (python3 gossip.py seed 0, python3 gossip.py peer) with the seeds in its code; peers take a random port and use the ping command."
defects:
  - what: It passes a message on to all neighbors, also to the one that it came from.
    loses: [not-back-to-sender]
  - what: The seed looks for the dead peer's port as text among numbers, so it never takes anybody off its list.
    loses: [seeds-remove-dead]
