# On a narrow link, short frames delay the liveness lines, which must not cause a death.
{
  "rng": 66359698,
  "transport": "tcp",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 8,
  "forMs": 16230,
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
    "largeBytes": 0,
    "burstMax": 0,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "subscriptions": {
      "rooms": 1,
      "publishIntervalMs": 41,
      "changeIntervalMs": [
        10,
        812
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
      "atMs": 687,
      "node": "peer 7",
      "jumpMs": 0,
      "rate": 0.9623330731100888
    },
    {
      "kind": "narrow",
      "atMs": 3169,
      "forMs": 13061,
      "node": "peer 1",
      "bytesPerSecond": 8000
    }
  ]
}
