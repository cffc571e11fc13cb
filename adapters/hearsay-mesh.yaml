# Hearsay as a full mesh. Connections are encrypted, so the grader judges by the logs alone.
name: Hearsay as a mesh
copy: false
prepare: node {submission}/packages/peer/bin/peer.js keygen
encrypted: true
peer:
  run: >-
    node {submission}/packages/peer/bin/peer.js --overlay mesh --transport tls --key peer.key
    --cert peer.crt --known-peers known.txt --port {port} --host {ip} --advertise {advertised}
    --log-dir {folder} --quiet --stdin --status-interval 1m
    --period {liveness-seconds} --strikes {strikes}
  joining: --connect {neighbors}
  log: peerlog_{port}.txt
starts-apart: 20ms
lines:
  peer:
    stranger: "{clock} [peer {*}] key-refused peer={peer} {*} known={*} fingerprint="
    moved: "{clock} [peer {*}] moved peer={peer} before="
    neighbor: "{clock} [peer {*}] neighbor neighbor={peer} "
    lost: "{clock} [peer {*}] neighbor-lost neighbor={peer} "
    made: "{clock} [peer {*}] gossip-made message={message} hash="
    received: "{clock} [peer {*}] gossip-received {*}message={message} hash={*} from={from}"
    cut-off: "{clock} [peer {*}] cut-off last={peer}"
