# nothing-unreported: a peer takes over a guessed beginning from a neighbor, and its first event is a gap
{
  "rng": 111102434,
  "transport": "tcp",
  "overlay": "ranked",
  "graph": "ring",
  "seeds": 0,
  "peers": 11,
  "forMs": 15390,
  "joinMs": 2211,
  "talkers": 0,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 1000,
    "strikesMax": 3,
    "neighborsMin": 2,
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
      3078
    ],
    "largeBytes": 0,
    "burstMax": 0,
    "validators": 0,
    "classic": 0.3,
    "busyMs": 0,
    "requests": true,
    "settings": {
      "retentionMs": 1276
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "clock",
      "atMs": 2594,
      "node": "peer 3",
      "jumpMs": 0,
      "rate": 0.9453335568224429
    },
    {
      "kind": "weather",
      "atMs": 3979,
      "forMs": 4535,
      "duplication": 0.24545189086823255,
      "bytesPerSecond": 37707
    },
    {
      "kind": "cut",
      "atMs": 6369,
      "forMs": 9021,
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
        "peer 11"
      ],
      "isOneWay": false
    },
    {
      "kind": "job",
      "atMs": 6469,
      "keepsState": false,
      "moves": false,
      "node": "peer 1",
      "runs": 4
    }
  ]
}
