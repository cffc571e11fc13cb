# On a narrow link, short frames delay the liveness lines, which must not cause a death.
{
  "rng": 11000472,
  "transport": "tcp",
  "overlay": "ranked",
  "seeds": 1,
  "peers": 4,
  "forMs": 19019,
  "joinMs": 2242,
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
      "rooms": 2,
      "publishIntervalMs": 48,
      "changeIntervalMs": [
        10,
        951
      ],
      "unused": 0.9,
      "patterns": false,
      "redisClients": 1,
      "history": false
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "narrow",
      "atMs": 5667,
      "forMs": 13352,
      "node": "peer 1",
      "bytesPerSecond": 8000
    }
  ]
}
