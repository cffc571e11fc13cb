# A restarted peer first hears a closing neighbor that was cut off from a later write.
{
  "rng": 732001198,
  "transport": "tcp",
  "overlay": "ranked",
  "graph": "ring",
  "seeds": 0,
  "peers": 7,
  "forMs": 8639,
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
      1728
    ],
    "dataDir": true
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "job",
      "atMs": 4739,
      "keepsState": false,
      "moves": false,
      "node": "peer 1",
      "runs": 1
    },
    {
      "kind": "close",
      "atMs": 4746,
      "keepsState": false,
      "moves": false,
      "forMs": 990,
      "nodes": [
        "peer 7",
        "peer 2",
        "peer 4",
        "peer 5",
        "peer 3"
      ]
    }
  ]
}
