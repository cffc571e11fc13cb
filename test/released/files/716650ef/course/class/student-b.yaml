name: only registers
seed: { run: "python3 node.py seed {port}", log: stdout }
peer: { run: "python3 node.py peer {port}" }
config: { file: config.txt, line: "{ip}:{port}", last-newline: true }
timing: { gossip: 5s, gossip-count: 10, liveness: 13s, strikes: 3 }
starts-apart: 50ms
limits: { memory: 512 }
dialect: { ends-with: newline, connections: kept }
lines:
  seed:
    registered: Registered {peer}
