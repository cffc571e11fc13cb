# closes-in-time: a subscriber took a closing author for a later process, because its handover sends a seeking note
{
  "rng": 920002224,
  "transport": "tcp",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 5,
  "forMs": 8553,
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
    "callIntervalMs": [
      10,
      1711
    ],
    "largeBytes": 0,
    "burstMax": 0,
    "validators": 0,
    "old": 0.3,
    "busyMs": 0,
    "requests": true,
    "subscriptions": {
      "rooms": 1,
      "publishIntervalMs": 22,
      "changeIntervalMs": [
        10,
        428
      ],
      "unused": 0.9,
      "patterns": false,
      "redisClients": 0,
      "history": false
    },
    "settings": {
      "retentionBytes": 65536
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "clock",
      "atMs": 0,
      "node": "peer 2",
      "jumpMs": 3600000,
      "forMs": 6333,
      "rate": 1
    },
    {
      "kind": "job",
      "atMs": 4653,
      "keepsState": false,
      "moves": false,
      "node": "peer 1",
      "runs": 2
    }
  ]
}
