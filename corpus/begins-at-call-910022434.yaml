# begins-at-call: a frozen relay dated the messages of a dead author too late, so they counted as new
{
  "rng": 910022434,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 3,
  "forMs": 15904,
  "joinMs": 2800,
  "talkers": null,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 13000,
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
    "dnsDelayMs": [
      0,
      20000
    ]
  },
  "churn": null,
  "files": null,
  "agent": {
    "topics": 1,
    "callIntervalMs": 1000,
    "largeBytes": 0,
    "burstMax": 0,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "subscriptions": {
      "rooms": 1,
      "publishIntervalMs": 40,
      "changeIntervalMs": [
        10,
        160
      ],
      "unused": 0.3,
      "patterns": false,
      "redisClients": 0,
      "history": false
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "crash",
      "atMs": 6762,
      "forMs": 1731,
      "node": "peer 1",
      "keepsState": false,
      "moves": true,
      "death": "silent"
    },
    {
      "kind": "crash",
      "atMs": 9438,
      "forMs": 9572,
      "node": "peer 2",
      "keepsState": false,
      "moves": false,
      "death": "ended"
    },
    {
      "kind": "stop",
      "atMs": 7605,
      "forMs": 5000,
      "node": "peer 3"
    }
  ]
}
