# no-needless-gap: a newcomer did not wait for two frozen holders, of which only its neighbor's hello had told it
{
  "rng": 930028636,
  "transport": "tcp",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 5,
  "forMs": 16543,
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
      4000
    ],
    "largeBytes": 0,
    "burstMax": 3,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "subscriptions": {
      "rooms": 4,
      "publishIntervalMs": 600,
      "changeIntervalMs": 60000,
      "unused": 0,
      "patterns": false,
      "redisClients": 0,
      "history": [
        "peer 5"
      ]
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "job",
      "atMs": 5279,
      "keepsState": false,
      "moves": false,
      "node": "peer 3",
      "runs": 2
    },
    {
      "kind": "close",
      "atMs": 4000,
      "keepsState": false,
      "moves": false,
      "forMs": 5433,
      "nodes": [
        "peer 5"
      ]
    },
    {
      "kind": "stop",
      "atMs": 9333,
      "forMs": 6210,
      "node": "peer 1"
    },
    {
      "kind": "stop",
      "atMs": 9333,
      "forMs": 6210,
      "node": "peer 4"
    }
  ]
}
