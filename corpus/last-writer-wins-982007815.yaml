# last-writer-wins: a peer took its neighbor's wrong clock for right, which decided two concurrent writes
{
  "rng": 982007815,
  "transport": "tcp",
  "overlay": "ranked",
  "graph": "line",
  "seeds": 0,
  "peers": 4,
  "forMs": 6712,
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
    "mapTombstonesMax": 2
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
  "agent": null,
  "maps": {
    "keys": 20,
    "callIntervalMs": [
      10,
      671
    ],
    "dataDir": true
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "clock",
      "atMs": 0,
      "node": "peer 3",
      "jumpMs": 3600000,
      "forMs": 13424,
      "rate": 1
    },
    {
      "kind": "cut",
      "atMs": 947,
      "forMs": 13424,
      "from": [
        "peer 3",
        "peer 4",
        "peer 1"
      ],
      "to": [
        "peer 2"
      ],
      "isOneWay": false
    }
  ]
}
