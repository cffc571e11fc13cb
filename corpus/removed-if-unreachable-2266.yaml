# On a narrow link, short frames delay the liveness lines, which must not cause a death.
{
  "rng": 2266,
  "transport": "tls",
  "overlay": "mesh",
  "isClosed": false,
  "seeds": 0,
  "peers": 4,
  "forMs": 16480,
  "joinMs": 707,
  "talkers": 0,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 1000,
    "strikesMax": 3,
    "neighborsMin": 2,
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
    "topics": 4,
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
      "rooms": 12,
      "publishIntervalMs": 42,
      "changeIntervalMs": [
        10,
        165
      ],
      "unused": 0.9,
      "patterns": true,
      "redisClients": 2,
      "history": false
    },
    "settings": {
      "retentionMs": 3500,
      "messageRate": 10000000
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "narrow",
      "atMs": 4099,
      "forMs": 12381,
      "node": "peer 1",
      "bytesPerSecond": 8000
    }
  ]
}
