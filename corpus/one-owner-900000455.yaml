# one-owner: with a quorum, two ready peers own a key only briefly, whatever their clocks
# after 12.000 s at peer 1 (127.0.0.1:6001), peer 5 (127.0.0.1:6005): each of them owns job-0
{
  "rng": 900000455,
  "transport": "tcp",
  "overlay": "ranked",
  "graph": "line",
  "seeds": 0,
  "peers": 5,
  "forMs": 18465,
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
  "agent": null,
  "maps": {
    "keys": 20,
    "callIntervalMs": [
      10,
      7386
    ],
    "dataDir": false
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "clock",
      "atMs": 0,
      "node": "peer 3",
      "jumpMs": -3600000,
      "forMs": 36930,
      "rate": 1
    }
  ]
}
