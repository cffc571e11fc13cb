# no-needless-gap: only a validator on the route causes a gap while the author, or the member to which it has handed over, retains the messages
# after 11.086 s at peer 4 (10.92.0.4:7000): {"author":"10.212.0.2:7000","missed":2,"exact":false,"topics":{},"reason":"expired"} is about messages that are still retained
{
  "rng": 280300565,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 4,
  "forMs": 16000,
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
  "limits": {
    "countedTopicsMax": 2
  },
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
    "callIntervalMs": 16000,
    "largeBytes": 0,
    "burstMax": 0,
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
      "unused": 1,
      "patterns": true,
      "redisClients": 0,
      "history": false
    },
    "settings": {
      "retentionMs": 3808
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "cut",
      "atMs": 4000,
      "forMs": 8570,
      "from": [
        "peer 1",
        "peer 3",
        "peer 4"
      ],
      "to": [
        "peer 2"
      ],
      "isOneWay": true
    }
  ]
}
