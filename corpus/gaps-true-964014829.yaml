# gaps-true: a relay forgot when the messages of its own gap had begun, so its neighbor's gap was inexact
{
  "rng": 964014829,
  "transport": "tcp",
  "overlay": "ranked",
  "graph": "line",
  "seeds": 0,
  "peers": 4,
  "forMs": 17395,
  "joinMs": 0,
  "talkers": 0,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 1000,
    "strikesMax": 3,
    "neighborsMin": 4,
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
  "limits": {
    "pastSpansMax": 2
  },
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
      3479
    ],
    "largeBytes": 0,
    "burstMax": 0,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "subscriptions": {
      "rooms": 12,
      "publishIntervalMs": 44,
      "changeIntervalMs": [
        10,
        174
      ],
      "unused": 0.9,
      "patterns": true,
      "redisClients": 0,
      "history": false
    },
    "settings": {
      "retentionBytes": 65536,
      "messageRate": 10000000
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "sleep",
      "atMs": 4524,
      "forMs": 8871,
      "node": "peer 3",
      "behindMs": 4000
    },
    {
      "kind": "job",
      "atMs": 4624,
      "keepsState": true,
      "moves": false,
      "node": "peer 4",
      "runs": 2
    }
  ]
}
