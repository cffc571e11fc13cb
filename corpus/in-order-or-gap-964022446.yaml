# in-order-or-gap: a gap took the time of a later lost message for that of the first, and counted older ones as exact
{
  "rng": 964022446,
  "transport": "tcp",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 4,
  "forMs": 16000,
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
      70,
      90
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
    "topics": 2,
    "callIntervalMs": 1000,
    "largeBytes": 2000,
    "burstMax": 3,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "subscriptions": {
      "rooms": 12,
      "publishIntervalMs": 107,
      "changeIntervalMs": [
        10,
        800
      ],
      "unused": 0.3,
      "patterns": true,
      "redisClients": 0,
      "history": false
    },
    "settings": {
      "retentionMs": 3103
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "cut",
      "atMs": 4000,
      "forMs": 6539,
      "from": [
        "peer 3",
        "peer 2",
        "peer 1"
      ],
      "to": [
        "peer 4"
      ],
      "isOneWay": true
    }
  ]
}
