# begins-at-call: where the clocks agree, a subscription without `history` gets no message from much more than a second before its call
# after 8.563 s at peer 3 (10.191.0.4:7000), peer 3 (10.191.0.4:7000): message 1 (a44469b451483562) of 10.136.0.3:7000 reaches the program although it was published 3900 ms before the subscription
{
  "rng": 985002485,
  "transport": "tls",
  "overlay": "ranked",
  "seeds": 0,
  "peers": 3,
  "forMs": 8369,
  "joinMs": 0,
  "talkers": null,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 13000,
    "strikesMax": 3,
    "neighborsMin": 2,
    "neighborsMax": 64,
    "statusIntervalMs": 10000,
    "alpha": 0.5
  },
  "seed": {
    "decide": "alone",
    "dataDir": false,
    "trustReports": false,
    "probeIntervalMs": 60000,
    "statusIntervalMs": 10000
  },
  "limits": {},
  "network": {
    "latencyMs": [
      1,
      20
    ],
    "loss": 0,
    "duplication": 0,
    "reordering": 0,
    "lateMs": [
      1,
      100
    ],
    "bytesPerSecond": null
  },
  "lan": {
    "isMesh": false,
    "dnsDelayMs": 0
  },
  "churn": null,
  "files": null,
  "agent": {
    "topics": 1,
    "callIntervalMs": [
      10,
      1674
    ],
    "largeBytes": 0,
    "burstMax": 0,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "crash",
      "atMs": 6421,
      "forMs": 7978,
      "node": "peer 3",
      "keepsState": false,
      "moves": true,
      "death": "ended"
    },
    {
      "kind": "leave",
      "atMs": 991,
      "forMs": 9361,
      "node": "peer 2",
      "keepsState": false,
      "moves": false
    },
    {
      "kind": "cut",
      "atMs": 4369,
      "forMs": 4000,
      "from": [
        "peer 3"
      ],
      "to": [
        "peer 1"
      ],
      "isOneWay": false
    },
    {
      "kind": "job",
      "atMs": 4469,
      "keepsState": true,
      "moves": false,
      "node": "peer 3",
      "runs": 1
    }
  ]
}
