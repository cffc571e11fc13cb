# history-owed: a corrected beginning skipped messages behind a batch that waited for its age
{
  "rng": 960001599,
  "transport": "tls",
  "overlay": "ranked",
  "graph": "ring",
  "isClosed": false,
  "seeds": 0,
  "peers": 4,
  "forMs": 6842,
  "joinMs": 0,
  "talkers": 0,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 4000,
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
      684
    ],
    "largeBytes": [
      0,
      200000
    ],
    "burstMax": 10,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "subscriptions": {
      "rooms": 2,
      "publishIntervalMs": 46,
      "changeIntervalMs": [
        10,
        69
      ],
      "unused": 0,
      "patterns": false,
      "redisClients": 2,
      "history": false
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "crash",
      "atMs": 2470,
      "forMs": 1213,
      "node": "peer 1",
      "keepsState": false,
      "death": "ended"
    },
    {
      "kind": "stop",
      "atMs": 2721,
      "forMs": 14963,
      "node": "peer 2"
    },
    {
      "kind": "cut",
      "atMs": 939,
      "forMs": 93458,
      "from": [
        "peer 4",
        "peer 3"
      ],
      "to": [
        "peer 1",
        "peer 2"
      ],
      "isOneWay": true
    },
    {
      "kind": "clock",
      "atMs": 3899,
      "node": "peer 4",
      "jumpMs": 0,
      "rate": 1.0636673296498051
    }
  ]
}
