# On a narrow link, short frames delay the liveness lines, which must not cause a death.
{
  "rng": 6392,
  "transport": "tls",
  "overlay": "ranked",
  "graph": "ring",
  "isClosed": false,
  "seeds": 0,
  "peers": 5,
  "forMs": 16047,
  "joinMs": 0,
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
    "callIntervalMs": 500,
    "largeBytes": [
      150000,
      300000
    ],
    "burstMax": 0,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "subscriptions": {
      "rooms": 4,
      "publishIntervalMs": 41,
      "changeIntervalMs": [
        10,
        161
      ],
      "unused": 0,
      "patterns": true,
      "redisClients": 2,
      "history": false
    },
    "settings": {
      "retentionBytes": 65536
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "narrow",
      "atMs": 3421,
      "forMs": 12626,
      "node": "peer 1",
      "bytesPerSecond": 8000
    }
  ]
}
