# gaps-true: only a restarted relay can tell of lost messages, and it does not know whether they precede a subscription
{
  "rng": 910018407,
  "transport": "tcp",
  "overlay": "ranked",
  "seeds": 1,
  "peers": 3,
  "forMs": 12675,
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
    "callIntervalMs": 400,
    "largeBytes": [
      0,
      200000
    ],
    "burstMax": 100,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "settings": {
      "retentionMs": 3012
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "cut",
      "atMs": 3503,
      "forMs": 7172,
      "from": [
        "peer 1"
      ],
      "to": [
        "peer 2",
        "peer 3"
      ],
      "isOneWay": false
    },
    {
      "kind": "crash",
      "atMs": 5503,
      "forMs": 100,
      "node": "peer 2",
      "keepsState": false,
      "death": "ended"
    },
    {
      "kind": "crash",
      "atMs": 10233,
      "forMs": null,
      "node": "peer 3",
      "keepsState": false,
      "death": "silent"
    }
  ]
}
