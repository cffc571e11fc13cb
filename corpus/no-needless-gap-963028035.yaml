# no-needless-gap: the only path led through a liar, whose replayed request spoiled its own backfill
{
  "rng": 963028035,
  "transport": "tcp",
  "overlay": "ranked",
  "graph": "ring",
  "seeds": 0,
  "peers": 4,
  "forMs": 7482,
  "joinMs": 1729,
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
      748
    ],
    "largeBytes": 0,
    "burstMax": 10,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "subscriptions": {
      "rooms": 1,
      "publishIntervalMs": 19,
      "changeIntervalMs": [
        10,
        75
      ],
      "unused": 0.3,
      "patterns": false,
      "redisClients": 0,
      "history": false
    },
    "lie": "replays",
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "leave",
      "atMs": 7469,
      "forMs": 4040,
      "node": "peer 1",
      "keepsState": true
    },
    {
      "kind": "leave",
      "atMs": 5747,
      "forMs": 674,
      "node": "peer 4",
      "keepsState": true
    },
    {
      "kind": "slow",
      "atMs": 2837,
      "forMs": 8217,
      "node": "peer 1",
      "paceMs": 38
    },
    {
      "kind": "crash",
      "atMs": 2239,
      "forMs": 582,
      "node": "peer 4",
      "keepsState": false,
      "death": "reset"
    },
    {
      "kind": "clock",
      "atMs": 2499,
      "node": "peer 2",
      "jumpMs": 0,
      "rate": 1.0392264619453462
    },
    {
      "kind": "cut",
      "atMs": 4814,
      "forMs": 2162,
      "from": [
        "peer 4",
        "peer 1"
      ],
      "to": [
        "peer 3",
        "peer 2"
      ],
      "isOneWay": false
    }
  ]
}
