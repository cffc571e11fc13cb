edition: 2025
language: JavaScript
about: 'Four bytes of length, then JSON; messages read "[23.03.15]:IP: Message n [Hello from NAME]"; one process runs all seeds, and the port of a peer stands behind -p (node src/peer_node.js -p 6001).'
defects: []
