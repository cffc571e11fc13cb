edition: 2024
language: JavaScript
about: 'Lines of text, the peer list as "a:1,b:2,me:3", a connect request with the number of neighbors behind it; the port comes from the environment (PORT=6001 node peer.mjs).'
defects:
  - what: It counts from 0 to 10 and so makes eleven messages.
    loses: [gossips-on-time]
  - what: It writes down every copy of a message.
    loses: [logs-first-receipt]
  - what: It reports a neighbor after a single request without reply.
    loses: [three-misses-first]
