# closes-in-time: a close ends by its timeout, and a healthy one is quick and reports no loss
# after 24.148 s at peer 1 (127.0.0.1:6001): it has taken 7421 ms
{
  "rng": 900000286,
  "transport": "tcp",
  "overlay": "ranked",
  "seeds": 1,
  "peers": 3,
  "forMs": 24668,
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
  "agent": null,
  "maps": {
    "keys": 20,
    "callIntervalMs": [
      10,
      4934
    ],
    "dataDir": false
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "crash",
      "atMs": 6041,
      "forMs": 1031,
      "node": "peer 1",
      "keepsState": false,
      "death": "silent"
    },
    {
      "kind": "cut",
      "atMs": 4786,
      "forMs": 19882,
      "from": [
        "peer 3"
      ],
      "to": [
        "peer 1",
        "peer 2"
      ],
      "isOneWay": false
    },
    {
      "kind": "close",
      "atMs": 16727,
      "keepsState": false,
      "forMs": null,
      "nodes": [
        "peer 1"
      ]
    }
  ]
}
