# A relay with a full table forgets a stream that it has offered.
{
  "rng": 5000187,
  "transport": "tls",
  "overlay": "ranked",
  "graph": "line",
  "isClosed": true,
  "seeds": 0,
  "peers": 4,
  "forMs": 12982,
  "joinMs": 0,
  "talkers": 0,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 1000,
    "strikesMax": 3,
    "neighborsMin": 3,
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
    "streamsMax": 3,
    "forgottenStreamsMax": 4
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
    "topics": 4,
    "callIntervalMs": [
      10,
      2596
    ],
    "largeBytes": 0,
    "burstMax": 3,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "settings": {
      "retentionMs": 1520
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "cut",
      "atMs": 4949,
      "forMs": 8033,
      "from": [
        "peer 2"
      ],
      "to": [
        "peer 1",
        "peer 3",
        "peer 4"
      ],
      "isOneWay": false
    },
    {
      "kind": "job",
      "atMs": 5049,
      "keepsState": false,
      "moves": false,
      "node": "peer 4",
      "runs": 2
    }
  ]
}
