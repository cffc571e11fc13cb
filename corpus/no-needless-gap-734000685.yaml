# This plan passes only through a change in the timing of the pacer, so its cause may remain.
# A gap is about messages that are still retained. The cause is unknown.
{
  "rng": 734000685,
  "transport": "tcp",
  "overlay": "ranked",
  "graph": "line",
  "seeds": 0,
  "peers": 4,
  "forMs": 5711,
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
  "agent": {
    "topics": 1,
    "callIntervalMs": [
      10,
      1428
    ],
    "largeBytes": 0,
    "burstMax": 0,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "subscriptions": {
      "rooms": 1,
      "publishIntervalMs": 39,
      "changeIntervalMs": [
        10,
        286
      ],
      "unused": 0.9,
      "patterns": false,
      "redisClients": 0,
      "history": false
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "crash",
      "atMs": 2935,
      "forMs": 1603,
      "node": "peer 2",
      "keepsState": false,
      "death": "ended"
    },
    {
      "kind": "stop",
      "atMs": 599,
      "forMs": 262,
      "node": "peer 2"
    },
    {
      "kind": "leave",
      "atMs": 1558,
      "forMs": 135,
      "node": "peer 3",
      "keepsState": true
    },
    {
      "kind": "stop",
      "atMs": 1666,
      "forMs": 134,
      "node": "peer 1"
    }
  ]
}
