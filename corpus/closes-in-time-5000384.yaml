# closes-in-time: a close ends by its timeout, and a healthy one is quick and reports no loss
# after 26.065 s at peer 4 (127.0.0.1:6004): it reports a loss although a neighbor stays
{
  "rng": 5000384,
  "transport": "tls",
  "overlay": "ranked",
  "graph": "line",
  "isClosed": true,
  "seeds": 0,
  "peers": 4,
  "forMs": 9005,
  "joinMs": 1486,
  "talkers": 0,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 1000,
    "strikesMax": 3,
    "neighborsMin": 3,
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
    "countedTopicsMax": 1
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
      1801
    ],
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
      "rooms": 12,
      "publishIntervalMs": 23,
      "changeIntervalMs": [
        10,
        451
      ],
      "unused": 0,
      "patterns": true,
      "redisClients": 2,
      "history": false
    },
    "settings": {
      "messageRate": 100
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "deploy",
      "atMs": 5005,
      "keepsState": true,
      "moves": false,
      "nodes": [
        "peer 1",
        "peer 2",
        "peer 3",
        "peer 4"
      ]
    }
  ]
}
