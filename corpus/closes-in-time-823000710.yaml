# A peer closes just after a neighbor has restarted and connected, but before their link opens.
{
  "rng": 823000710,
  "transport": "tcp",
  "overlay": "ranked",
  "graph": "line",
  "seeds": 0,
  "peers": 2,
  "forMs": 4344,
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
      1500
    ],
    "dataDir": false
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "job",
      "atMs": 3161,
      "keepsState": false,
      "moves": false,
      "node": "peer 2",
      "runs": 2
    },
    {
      "kind": "deploy",
      "atMs": 3087,
      "keepsState": true,
      "moves": false,
      "nodes": [
        "peer 1",
        "peer 2"
      ]
    }
  ]
}
