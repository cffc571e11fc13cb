# begins-at-call: the checker blamed a subscriber for the date that a cut-off relay had given a message
{
  "rng": 963010146,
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
      1,
      2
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
    "callIntervalMs": 16000,
    "largeBytes": 0,
    "burstMax": 0,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "subscriptions": {
      "rooms": 2,
      "publishIntervalMs": 40,
      "changeIntervalMs": [
        10,
        160
      ],
      "unused": 0.3,
      "patterns": true,
      "redisClients": 0,
      "history": false
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "cut",
      "atMs": 4000,
      "forMs": 3469,
      "from": [
        "peer 4",
        "peer 1",
        "peer 3"
      ],
      "to": [
        "peer 2"
      ],
      "isOneWay": false
    }
  ]
}
