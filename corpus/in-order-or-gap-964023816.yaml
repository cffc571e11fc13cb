# in-order-or-gap: the checker expected a peer behind an old relay to date its author although both clocks were wrong
{
  "rng": 964023816,
  "transport": "tcp",
  "overlay": "ranked",
  "seeds": 1,
  "peers": 5,
  "forMs": 7752,
  "joinMs": 0,
  "talkers": 0,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 4000,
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
  "lan": null,
  "churn": null,
  "files": null,
  "agent": {
    "topics": 1,
    "callIntervalMs": [
      10,
      1550
    ],
    "largeBytes": [
      0,
      2000
    ],
    "burstMax": 10,
    "validators": 0.3,
    "old": 0.3,
    "busyMs": 2378,
    "requests": true,
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "leave",
      "atMs": 609,
      "forMs": 2664,
      "node": "peer 1",
      "keepsState": true
    },
    {
      "kind": "clock",
      "atMs": 1087,
      "node": "peer 3",
      "jumpMs": -187021,
      "rate": 0.9527282525670775
    },
    {
      "kind": "cut",
      "atMs": 190,
      "forMs": 5865,
      "from": [
        "peer 3",
        "peer 4"
      ],
      "to": [
        "peer 1",
        "peer 2",
        "peer 5"
      ],
      "isOneWay": false
    },
    {
      "kind": "clock",
      "atMs": 5247,
      "node": "peer 2",
      "jumpMs": 141229,
      "rate": 0.9526314905006142
    }
  ]
}
