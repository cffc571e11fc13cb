# nothing-unreported: in the end, a subscriber has each message that a connected peer has, or a gap for it
# after 133.066 s at peer 2 (127.0.0.1:6002), peer 4 (127.0.0.1:6004): the program has neither message 28 (d8ed8523762effa5) of 127.0.0.1:6004 on topic-1 nor a gap for it
{
  "rng": 280202934,
  "transport": "tcp",
  "overlay": "ranked",
  "graph": "line",
  "seeds": 0,
  "peers": 4,
  "forMs": 13066,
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
  "limits": {
    "streamsMax": 4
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
    "topics": 2,
    "callIntervalMs": [
      10,
      2613
    ],
    "largeBytes": [
      0,
      2000
    ],
    "burstMax": 3,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "settings": {
      "retentionMs": 1597
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "cut",
      "atMs": 2857,
      "forMs": 3096,
      "from": [
        "peer 3"
      ],
      "to": [
        "peer 4",
        "peer 1",
        "peer 2"
      ],
      "isOneWay": false
    },
    {
      "kind": "cut",
      "atMs": 3946,
      "forMs": 9120,
      "from": [
        "peer 3"
      ],
      "to": [
        "peer 1",
        "peer 2",
        "peer 4"
      ],
      "isOneWay": false
    },
    {
      "kind": "job",
      "atMs": 4046,
      "keepsState": true,
      "moves": false,
      "node": "peer 1",
      "runs": 3
    }
  ]
}
