# ready-means-caught-up: a new peer is ready only with the entries that all ready peers had at its start, unless it has warned or knows none of them; in the end, all connected peers are ready
# after 1.046 s at peer 3 (127.0.0.1:6003): it is ready without the writes 0
{
  "rng": 995000243,
  "transport": "tcp",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 3,
  "forMs": 1678,
  "joinMs": 1383,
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
  "agent": null,
  "maps": {
    "keys": 3,
    "callIntervalMs": [
      10,
      336
    ],
    "dataDir": false
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "leave",
      "atMs": 777,
      "forMs": 23311,
      "node": "peer 2",
      "keepsState": true
    },
    {
      "kind": "cut",
      "atMs": 52,
      "forMs": 6710,
      "from": [
        "peer 1"
      ],
      "to": [
        "peer 3",
        "peer 2"
      ],
      "isOneWay": false
    }
  ]
}
