# handed-over: what a peer has accepted before it closes reaches a member that stays, or the peer reports the loss
# after 138.948 s at peer 1 (127.0.0.1:6001), peer 4 (127.0.0.1:6004): the program has neither message 436 (6a08701f3334f8bb) of 127.0.0.1:6004 on room:a0 nor a gap for it
{
  "rng": 280100826,
  "transport": "tcp",
  "overlay": "ranked",
  "graph": "line",
  "seeds": 0,
  "peers": 4,
  "forMs": 8948,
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
    "topics": 1,
    "callIntervalMs": [
      10,
      1790
    ],
    "largeBytes": 0,
    "burstMax": 0,
    "validators": 0,
    "classic": 0.3,
    "busyMs": 0,
    "requests": true,
    "subscriptions": {
      "rooms": 1,
      "publishIntervalMs": 23,
      "changeIntervalMs": [
        10,
        448
      ],
      "unused": 1,
      "patterns": false,
      "redisClients": 0,
      "history": false
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "deploy",
      "atMs": 4948,
      "keepsState": false,
      "moves": false,
      "nodes": [
        "peer 1",
        "peer 2",
        "peer 3",
        "peer 4"
      ]
    }
  ]
}
