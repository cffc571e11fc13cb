# Hearsay with gossip by datagram on a given graph. Between Hearsay peers a datagram has a second line, the
# seal (docs/reference/protocol-extensions.md, "UDP gossip").
name: Hearsay by datagram
copy: false
transport: udp
peer:
  run: >-
    node {submission}/packages/peer/bin/peer.js --transport udp --port {port} --host {ip}
    --neighbors {neighbors} --log-dir {folder} --quiet --stdin --status-interval 1m
    --liveness-interval {liveness-seconds} --strikes {strikes}
  log: peerlog_{port}.txt
starts-apart: 20ms
dialect:
  connect:
    - New Connect Request From:{ip}:{port}
    - New Connect Request From:{ip}:{port}:Hearsay/1
  gossip: /(?<clock>\d\d\/\d\d\/\d{4} \d\d:\d\d:\d\d)(?<text>.+)(\s[\da-f]{16}:.*)?/
  ends-with: newline
  connections: kept
lines:
  peer:
    neighbor: "{clock} [peer {*}] neighbor neighbor={peer} "
    lost: "{clock} [peer {*}] neighbor-lost neighbor={peer} "
    made: '{clock} [peer {*}] gossip-made message="{message}" hash='
    received: '{clock} [peer {*}] gossip-received {*} message="{message}" hash={*} from={from}'
    cut-off: "{clock} [peer {*}] cut-off last={peer}"
