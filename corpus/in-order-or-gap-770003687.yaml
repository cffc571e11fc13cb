# A subscriber is paused, while an author restarts and its clock is set back.
{
  "rng": 770003687,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 2,
  "forMs": 17103,
  "joinMs": 0,
  "talkers": null,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 13000,
    "strikesMax": 3,
    "neighborsMin": 4,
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
    "isMesh": true,
    "dnsDelayMs": 0
  },
  "churn": null,
  "files": null,
  "agent": {
    "topics": 1,
    "callIntervalMs": [
      10,
      3421
    ],
    "largeBytes": 0,
    "burstMax": 0,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "subscriptions": {
      "rooms": 1,
      "publishIntervalMs": 43,
      "changeIntervalMs": [
        10,
        856
      ],
      "unused": 0.9,
      "patterns": false,
      "redisClients": 0,
      "history": false
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "clock",
      "atMs": 10933,
      "node": "peer 2",
      "jumpMs": -86400000,
      "forMs": 18209,
      "rate": 1
    },
    {
      "kind": "sleep",
      "atMs": 3440,
      "forMs": 9663,
      "node": "peer 1",
      "behindMs": 4000
    },
    {
      "kind": "crash",
      "atMs": 3940,
      "forMs": 100,
      "node": "peer 2",
      "keepsState": false,
      "death": "ended"
    }
  ]
}
