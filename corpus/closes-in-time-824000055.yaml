# A closing peer's neighbors are cut off, and a reachable member lists only its former process.
{
  "rng": 824000055,
  "transport": "tcp",
  "overlay": "ranked",
  "seeds": 1,
  "peers": 5,
  "forMs": 15231,
  "joinMs": 2108,
  "talkers": 0,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 4000,
    "strikesMax": 3,
    "neighborsMin": 2,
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
      1500
    ],
    "dataDir": false
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "close",
      "atMs": 4411,
      "keepsState": false,
      "moves": false,
      "forMs": 464,
      "nodes": [
        "peer 3",
        "peer 2"
      ]
    },
    {
      "kind": "deploy",
      "atMs": 7303,
      "keepsState": false,
      "moves": false,
      "nodes": [
        "peer 3",
        "peer 1",
        "peer 5"
      ]
    },
    {
      "kind": "cut",
      "atMs": 6344,
      "forMs": 4676,
      "from": [
        "peer 3",
        "peer 1"
      ],
      "to": [
        "peer 5",
        "peer 4",
        "peer 2"
      ],
      "isOneWay": false
    }
  ]
}
