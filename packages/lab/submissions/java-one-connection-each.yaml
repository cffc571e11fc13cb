edition: 2025
language: Java
about: Peers open a connection for each message, with the sender's address and > in front of the text; each node is started with its IP and port.
defects:
  - what: It passes a message on to all neighbors, also to the one that it came from.
    loses: [not-back-to-sender]
  - what: It makes 11 messages.
    loses: [gossips-on-time]
  - what: It reports a neighbor after a single miss.
    loses: [three-misses-first]
