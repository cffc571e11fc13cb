# All neighbors lack a message, after a silent one has made the subscriber very patient.
{
  "rng": 21710,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 12,
  "forMs": 15927,
  "joinMs": 2227,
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
    "topics": 4,
    "callIntervalMs": 400,
    "largeBytes": [
      0,
      2000
    ],
    "burstMax": 100,
    "validators": 0.3,
    "classic": 0,
    "busyMs": 273,
    "requests": true,
    "subscriptions": {
      "rooms": 4,
      "publishIntervalMs": 107,
      "changeIntervalMs": [
        10,
        797
      ],
      "unused": 0,
      "patterns": true,
      "redisClients": 2,
      "history": true
    },
    "lie": "claims",
    "settings": {
      "retentionMs": 3383,
      "messageRate": 10000000
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "cut",
      "atMs": 6193,
      "forMs": 7734,
      "from": [
        "peer 3"
      ],
      "to": [
        "peer 1",
        "peer 2",
        "peer 4",
        "peer 5",
        "peer 6",
        "peer 7",
        "peer 8",
        "peer 9",
        "peer 10",
        "peer 11",
        "peer 12"
      ],
      "isOneWay": false
    },
    {
      "kind": "crash",
      "atMs": 8193,
      "forMs": 100,
      "node": "peer 2",
      "keepsState": false,
      "death": "ended"
    },
    {
      "kind": "cut",
      "atMs": 6193,
      "forMs": 9734,
      "from": [
        "peer 1"
      ],
      "to": [
        "peer 3"
      ],
      "isOneWay": false
    },
    {
      "kind": "crash",
      "atMs": 15917,
      "forMs": null,
      "node": "peer 1",
      "keepsState": false,
      "death": "silent"
    }
  ]
}
