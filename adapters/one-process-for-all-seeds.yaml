# For programs that run all seeds in one process, and all nodes in one folder with one log file. Connection
# requests and peer lists are Python pickles. The grader writes them in pickle's oldest protocol, which is text.
name: One process for all seeds
folder: shared
one-process-for-all-seeds: true
port-digits: 4
seed: { run: python3 seed.py, log: outputfile.txt }
peer:
  run: python3 peer.py
  answers: [{ after: "Enter peer Port", type: "{port}" }]
  log: outputfile.txt
config: { file: config.csv, first: "IP Address,Port", line: "localhost,{port}" }
dialect:
  register: Register:localhost:{port}
  list-request: RequestPeerList:localhost:{port}
  list: "cbuiltins\nset\n((l{peers}tR."
  list-item: "(Vlocalhost\nI{port}\nta"
  list-joint: ""
  list-ends-with-asker: false
  connect: ["(Vlocalhost\nI{port}\nt.", '["localhost",{port}]']
  accepted: []
  refused: []
  liveness-request: Liveness Request:{time}:localhost#{port}
  liveness-reply: Liveness Reply:{time}:localhost#{asker-port}:localhost{port}
  gossip: "{time}:localhost#{port}:gossip#{number}"
  dead-node: Dead Node:localhost:{dead-port}:{time}:localhost#{port}
  connections: kept
lines:
  seed:
    registered: "({node}) : Received connection request - Register:{peer}"
    removed: never
    dead-heard: "({node}) : Dead node reported by {*}:{peer}"
  peer:
    list: "({node}) : Received Peer List - {peers}"
    union: "({node}) : Received Peer List - {peers}"
    neighbor: never
    made: never
    received: "({node}) : {time}:{ip}#{port}:gossip#{number}"
    ml-entry: never
    reported: "({node}) : Dead Node:{peer}:"
