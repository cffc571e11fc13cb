# A newcomer with history begins at a position without totals, and repair brings older lines.
{
  "rng": 734001327,
  "transport": "tcp",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 4,
  "forMs": 12905,
  "joinMs": 0,
  "talkers": 0,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 1000,
    "strikesMax": 3,
    "neighborsMin": 3,
    "neighborsMax": 512,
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
    "passedTopicsMax": 1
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
    "callIntervalMs": 400,
    "largeBytes": [
      0,
      2000
    ],
    "burstMax": 3,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "subscriptions": {
      "rooms": 2,
      "publishIntervalMs": 33,
      "changeIntervalMs": [
        10,
        130
      ],
      "unused": 0.3,
      "patterns": true,
      "redisClients": 0,
      "history": true
    },
    "settings": {
      "retentionBytes": 65536
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "cut",
      "atMs": 4567,
      "forMs": 6338,
      "from": [
        "peer 2"
      ],
      "to": [
        "peer 1",
        "peer 3",
        "peer 4"
      ],
      "isOneWay": false
    },
    {
      "kind": "crash",
      "atMs": 6567,
      "forMs": 100,
      "node": "peer 3",
      "keepsState": false,
      "death": "ended"
    },
    {
      "kind": "cut",
      "atMs": 4567,
      "forMs": 8338,
      "from": [
        "peer 4"
      ],
      "to": [
        "peer 2"
      ],
      "isOneWay": false
    },
    {
      "kind": "crash",
      "atMs": 12395,
      "forMs": null,
      "node": "peer 4",
      "keepsState": false,
      "death": "silent"
    }
  ]
}
