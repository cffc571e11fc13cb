# Hearsay with seeds that decide by majority. They sign the addresses of peers, so each peer announces
# one address to all nodes, and the grader changes no message.
name: Hearsay by majority
copy: false
seed:
  run: >-
    node {submission}/packages/seed/bin/seed.js --port {port} --host {ip} --config {config-file}
    --decide majority --data-dir {folder}/data --log-dir {folder} --quiet --status-interval 1m
  log: seedlog_{port}.txt
peer:
  run: >-
    node {submission}/packages/peer/bin/peer.js --port {port} --host {ip} --config {config-file}
    --log-dir {folder} --quiet --stdin --status-interval 1m --gossip-interval {gossip-seconds}
    --gossip-count {gossip-count} --liveness-interval {liveness-seconds} --strikes {strikes}
    --advertise {advertised}
  log: peerlog_{port}.txt
starts-apart: 20ms
dialect:
  register: ["{ip}:{port}", "{ip}:{port}:Hearsay/1"]
  connect:
    - New Connect Request From:{ip}:{port}
    - New Connect Request From:{ip}:{port}:Hearsay/1
  ends-with: newline
  connections: kept
lines:
  seed:
    registered: "{clock} [seed {*}] registered peer={peer} "
    removed: "{clock} [seed {*}] removed peer={peer} "
    dead-heard: "{clock} [seed {*}] dead-reported peer={peer} "
  peer:
    list: "{clock} [peer {*}] list peers={peers} from="
    union: "{clock} [peer {*}] union peers={peers}"
    neighbor: "{clock} [peer {*}] neighbor neighbor={peer} "
    lost: "{clock} [peer {*}] neighbor-lost neighbor={peer} "
    made: "{clock} [peer {*}] gossip-made message={message} hash="
    received: "{clock} [peer {*}] gossip-received message={message} hash={*} from={from}"
    ml-entry: "{clock} [peer {*}] gossip-received message={message} hash="
    reported: "{clock} [peer {*}] dead-reported peer={peer} "
    cut-off: "{clock} [peer {*}] cut-off last={peer}"
