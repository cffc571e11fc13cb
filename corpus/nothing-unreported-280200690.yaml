# nothing-unreported: in the end, a subscriber has each message that a connected peer has, or a gap for it
# after 164.941 s at peer 4 (10.240.0.4:7000), peer 1 (10.175.0.1:7000): the program has neither message 79 (a53ad512e93c4612) of 10.175.0.1:7000 on room:a0 nor a gap for it
{
  "rng": 280200690,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 4,
  "forMs": 34941,
  "joinMs": 6711,
  "talkers": null,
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
    "dnsDelayMs": [
      0,
      20000
    ]
  },
  "churn": null,
  "files": null,
  "agent": {
    "topics": 1,
    "callIntervalMs": [
      10,
      6988
    ],
    "largeBytes": 0,
    "burstMax": 0,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "subscriptions": {
      "rooms": 2,
      "publishIntervalMs": 88,
      "changeIntervalMs": [
        10,
        350
      ],
      "unused": 1,
      "patterns": false,
      "redisClients": 0,
      "history": false
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "cut",
      "atMs": 9941,
      "forMs": 25000,
      "from": [
        "peer 1"
      ],
      "to": [
        "peer 2",
        "peer 3",
        "peer 4"
      ],
      "isOneWay": false
    },
    {
      "kind": "job",
      "atMs": 10041,
      "keepsState": true,
      "moves": true,
      "node": "peer 1",
      "runs": 1
    }
  ]
}
