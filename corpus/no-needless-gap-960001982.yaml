# no-needless-gap: a closing relay let a newcomer believe that the author had lost its earlier messages
{
  "rng": 960001982,
  "transport": "tcp",
  "overlay": "ranked",
  "graph": "line",
  "seeds": 0,
  "peers": 11,
  "forMs": 7984,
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
    "topics": 3,
    "callIntervalMs": [
      10,
      1597
    ],
    "largeBytes": 0,
    "burstMax": 3,
    "validators": 0.3,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "close",
      "atMs": 4084,
      "keepsState": false,
      "moves": false,
      "forMs": 1749,
      "nodes": [
        "peer 11",
        "peer 1",
        "peer 4",
        "peer 5",
        "peer 3"
      ]
    }
  ]
}
