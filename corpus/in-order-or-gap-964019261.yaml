# in-order-or-gap: a successor at the author's address confirmed too early a beginning, and a false gap followed
{
  "rng": 964019261,
  "transport": "tcp",
  "overlay": "ranked",
  "graph": "line",
  "seeds": 0,
  "peers": 4,
  "forMs": 42660,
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
  "limits": {
    "streamWindowBytes": 10477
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
  "lan": null,
  "churn": null,
  "files": null,
  "agent": {
    "topics": 1,
    "callIntervalMs": [
      10,
      4266
    ],
    "largeBytes": 0,
    "burstMax": 2,
    "validators": 0.3,
    "classic": 0,
    "busyMs": 0,
    "settings": {
      "retentionMs": 2528
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "leave",
      "atMs": 19802,
      "forMs": 4913,
      "node": "peer 2",
      "keepsState": false
    },
    {
      "kind": "leave",
      "atMs": 18911,
      "forMs": 3994,
      "node": "peer 3",
      "keepsState": true
    }
  ]
}
