# On a narrow link, short frames delay the liveness lines, which must not cause a death.
{
  "rng": 730000455,
  "transport": "tcp",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 6,
  "forMs": 17107,
  "joinMs": 1386,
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
    "countedTopicsMax": 2,
    "passedTopicsMax": 2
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
    "callIntervalMs": 500,
    "largeBytes": 0,
    "burstMax": 0,
    "validators": 0,
    "classic": 0,
    "busyMs": 4342,
    "requests": true,
    "subscriptions": {
      "rooms": 12,
      "publishIntervalMs": 43,
      "changeIntervalMs": [
        10,
        172
      ],
      "unused": 0,
      "patterns": true,
      "redisClients": 2,
      "history": false
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "clock",
      "atMs": 2945,
      "node": "peer 4",
      "jumpMs": -120492,
      "rate": 1.0118964469554719
    },
    {
      "kind": "narrow",
      "atMs": 4867,
      "forMs": 12240,
      "node": "peer 6",
      "bytesPerSecond": 8000
    }
  ]
}
