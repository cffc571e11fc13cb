# handed-over: all members on one side of a classic relay close, and know nothing of a peer on the other side
{
  "rng": 111300998,
  "transport": "tcp",
  "overlay": "ranked",
  "graph": "line",
  "seeds": 0,
  "peers": 12,
  "forMs": 9970,
  "joinMs": 2779,
  "talkers": 0,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 4000,
    "strikesMax": 3,
    "neighborsMin": 3,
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
      1994
    ],
    "largeBytes": [
      0,
      200000
    ],
    "burstMax": 10,
    "validators": 0,
    "classic": 0.3,
    "busyMs": 20011,
    "requests": true,
    "subscriptions": {
      "rooms": 12,
      "publishIntervalMs": 67,
      "changeIntervalMs": [
        10,
        100
      ],
      "unused": 0,
      "patterns": true,
      "redisClients": 2,
      "history": false
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "job",
      "atMs": 6070,
      "keepsState": false,
      "moves": false,
      "node": "peer 1",
      "runs": 1
    },
    {
      "kind": "close",
      "atMs": 6119,
      "keepsState": false,
      "moves": false,
      "forMs": null,
      "nodes": [
        "peer 4",
        "peer 2",
        "peer 8",
        "peer 6",
        "peer 11",
        "peer 7",
        "peer 10",
        "peer 5",
        "peer 9",
        "peer 1",
        "peer 12"
      ]
    }
  ]
}
