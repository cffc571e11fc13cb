# A restarted job closes before its seed has named the member that still lists its former process.
{
  "rng": 842000817,
  "transport": "tcp",
  "overlay": "ranked",
  "seeds": 1,
  "peers": 2,
  "forMs": 16461,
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
    "keys": 3,
    "callIntervalMs": [
      10,
      3292
    ],
    "dataDir": true
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "sleep",
      "atMs": 3941,
      "forMs": 8520,
      "node": "peer 1",
      "behindMs": 500
    },
    {
      "kind": "job",
      "atMs": 4041,
      "keepsState": false,
      "moves": false,
      "node": "peer 2",
      "runs": 2
    }
  ]
}
