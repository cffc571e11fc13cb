# nothing-unreported: a relay passed on no sample of a lost stream, because it had just passed on one of the same age
{
  "rng": 981002710,
  "transport": "tls",
  "overlay": "ranked",
  "graph": "ring",
  "isClosed": false,
  "seeds": 0,
  "peers": 11,
  "forMs": 14046,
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
    "streamsMax": 2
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
      2809
    ],
    "largeBytes": [
      0,
      2000
    ],
    "burstMax": 10,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "lie": "replays",
    "settings": {
      "retentionMs": 1788
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "cut",
      "atMs": 82,
      "forMs": 60360,
      "from": [
        "peer 5",
        "peer 2",
        "peer 7",
        "peer 11",
        "peer 3",
        "peer 9",
        "peer 6",
        "peer 10",
        "peer 1",
        "peer 8"
      ],
      "to": [
        "peer 4"
      ],
      "isOneWay": false
    },
    {
      "kind": "cut",
      "atMs": 880,
      "forMs": 5411,
      "from": [
        "peer 2",
        "peer 5"
      ],
      "to": [
        "peer 6",
        "peer 1",
        "peer 8",
        "peer 9",
        "peer 7",
        "peer 10",
        "peer 4",
        "peer 11",
        "peer 3"
      ],
      "isOneWay": true
    },
    {
      "kind": "clock",
      "atMs": 4755,
      "node": "peer 2",
      "jumpMs": -42410,
      "rate": 1.0664474731683886
    },
    {
      "kind": "disconnect",
      "atMs": 2160,
      "node": "peer 4",
      "other": "peer 3",
      "isHeardByBoth": true
    },
    {
      "kind": "cut",
      "atMs": 4909,
      "forMs": 9137,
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
      "atMs": 5009,
      "keepsState": false,
      "moves": false,
      "node": "peer 1",
      "runs": 3
    }
  ]
}
