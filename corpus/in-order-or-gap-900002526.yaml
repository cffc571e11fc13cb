# in-order-or-gap: a subscriber gets an author's messages in order, and a gap in place of those that it misses
# after 7.139 s at peer 10 (127.0.0.1:6010), peer 3 (127.0.0.1:6003): message 489 (a007dee343d6a65a) of 127.0.0.1:6003 on room:a0 reaches the program without message 424 (54445f12eec32af4) of 127.0.0.1:6003 on room:a0
{
  "rng": 900002526,
  "transport": "tcp",
  "overlay": "ranked",
  "graph": "line",
  "seeds": 0,
  "peers": 12,
  "forMs": 8611,
  "joinMs": 756,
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
      1722
    ],
    "largeBytes": 0,
    "burstMax": 0,
    "validators": 0,
    "classic": 0.3,
    "busyMs": 0,
    "requests": true,
    "subscriptions": {
      "rooms": 3,
      "publishIntervalMs": 22,
      "changeIntervalMs": [
        10,
        87
      ],
      "unused": 1,
      "patterns": false,
      "redisClients": 2,
      "history": false
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "crash",
      "atMs": 1540,
      "forMs": 3895,
      "node": "peer 6",
      "keepsState": true,
      "death": "silent"
    },
    {
      "kind": "crash",
      "atMs": 3018,
      "forMs": 1271,
      "node": "peer 8",
      "keepsState": true,
      "death": "reset"
    },
    {
      "kind": "crash",
      "atMs": 4111,
      "forMs": 100,
      "node": "peer 3",
      "keepsState": false,
      "death": "ended"
    }
  ]
}
