# begins-at-call: a message had waited for a restarted relay, and so reached a newcomer that was younger
{
  "rng": 983003064,
  "transport": "tls",
  "overlay": "ranked",
  "graph": "line",
  "isClosed": false,
  "seeds": 0,
  "peers": 4,
  "forMs": 7436,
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
    "callIntervalMs": [
      10,
      1487
    ],
    "largeBytes": 0,
    "burstMax": 10,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "job",
      "atMs": 3536,
      "keepsState": false,
      "moves": false,
      "node": "peer 1",
      "runs": 1
    },
    {
      "kind": "close",
      "atMs": 3542,
      "keepsState": false,
      "moves": false,
      "forMs": 1988,
      "nodes": [
        "peer 2",
        "peer 1",
        "peer 4"
      ]
    }
  ]
}
