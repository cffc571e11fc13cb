# in-order-or-gap: a subscriber gets an author's messages in order, and a gap in place of those that it misses
# after 11.603 s at peer 2 (10.120.0.2:7000), peer 1 (10.102.0.1:7000): message 486 (4c82c62675e6dddf) of 10.102.0.1:7000 on room:a3 reaches the program too late
{
  "rng": 10000187,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 2,
  "forMs": 16000,
  "joinMs": 0,
  "talkers": 0,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 4000,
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
  "lan": {
    "isMesh": true,
    "dnsDelayMs": 0
  },
  "churn": null,
  "files": null,
  "agent": {
    "topics": 2,
    "callIntervalMs": 16000,
    "largeBytes": 2000,
    "burstMax": 3,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "subscriptions": {
      "rooms": 12,
      "publishIntervalMs": 40,
      "changeIntervalMs": [
        10,
        800
      ],
      "unused": 0.3,
      "patterns": false,
      "redisClients": 0,
      "history": false
    },
    "settings": {
      "retentionMs": 2236
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "cut",
      "atMs": 4000,
      "forMs": 6672,
      "from": [
        "peer 1"
      ],
      "to": [
        "peer 2"
      ],
      "isOneWay": true
    }
  ]
}
