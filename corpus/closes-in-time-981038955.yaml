# closes-in-time: a copy did not fit into a small retention, and the checker allowed no wait for it
{
  "rng": 981038955,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 3,
  "forMs": 7541,
  "joinMs": 0,
  "talkers": 0,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 1000,
    "strikesMax": 3,
    "neighborsMin": 3,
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
    "topics": 2,
    "callIntervalMs": [
      10,
      1508
    ],
    "largeBytes": 0,
    "burstMax": 0,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "subscriptions": {
      "rooms": 2,
      "publishIntervalMs": 51,
      "changeIntervalMs": [
        10,
        378
      ],
      "unused": 0.3,
      "patterns": true,
      "redisClients": 2,
      "history": true
    },
    "settings": {
      "retentionBytes": 65536,
      "messageRate": 10000000
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "deploy",
      "atMs": 3541,
      "keepsState": false,
      "moves": false,
      "nodes": [
        "peer 3",
        "peer 1",
        "peer 2"
      ]
    }
  ]
}
