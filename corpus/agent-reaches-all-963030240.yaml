# agent-reaches-all: the final message waited for a hole behind an old relay, and the checker demanded its receipts
{
  "rng": 963030240,
  "transport": "tcp",
  "overlay": "ranked",
  "graph": "line",
  "seeds": 0,
  "peers": 5,
  "forMs": 15977,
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
    "callIntervalMs": 500,
    "largeBytes": [
      150000,
      300000
    ],
    "burstMax": 0,
    "validators": 0,
    "old": 0.3,
    "busyMs": 0,
    "requests": true,
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "crash",
      "atMs": 13704,
      "forMs": 28636,
      "node": "peer 3",
      "keepsState": false,
      "death": "silent"
    },
    {
      "kind": "narrow",
      "atMs": 3798,
      "forMs": 12179,
      "node": "peer 1",
      "bytesPerSecond": 8000
    }
  ]
}
