# in-order-or-gap: behind a classic relay, a peer has to guess where the messages of a restarted author begin
{
  "rng": 482,
  "transport": "tcp",
  "overlay": "ranked",
  "graph": "ring",
  "seeds": 0,
  "peers": 12,
  "forMs": 9332,
  "joinMs": 359,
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
    "topics": 3,
    "callIntervalMs": [
      10,
      1866
    ],
    "largeBytes": [
      0,
      200000
    ],
    "burstMax": 25,
    "validators": 0,
    "classic": 0.3,
    "busyMs": 0,
    "requests": true,
    "subscriptions": {
      "rooms": 1,
      "publishIntervalMs": 24,
      "changeIntervalMs": [
        10,
        94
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
      "atMs": 2360,
      "forMs": 18785,
      "from": [
        "peer 12",
        "peer 1",
        "peer 9"
      ],
      "to": [
        "peer 8",
        "peer 10",
        "peer 7",
        "peer 11",
        "peer 6",
        "peer 3",
        "peer 4",
        "peer 5",
        "peer 2"
      ],
      "isOneWay": true
    },
    {
      "kind": "stop",
      "atMs": 5832,
      "forMs": 2946,
      "node": "peer 5"
    },
    {
      "kind": "deploy",
      "atMs": 5332,
      "keepsState": true,
      "moves": false,
      "nodes": [
        "peer 1",
        "peer 2",
        "peer 3",
        "peer 4",
        "peer 5",
        "peer 6",
        "peer 7",
        "peer 8",
        "peer 9",
        "peer 10",
        "peer 11",
        "peer 12"
      ]
    }
  ]
}
