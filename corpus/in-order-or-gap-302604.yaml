# in-order-or-gap: a subscriber gets an author's messages in order, and a gap in place of those that it misses
# after 16.128 s at peer 3 (127.0.0.1:6003), peer 1 (127.0.0.1:6001): message 20 (cbf60d481316d37e) of 127.0.0.1:6001 reaches the program too late
{
  "rng": 302604,
  "transport": "tcp",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 4,
  "forMs": 15209,
  "joinMs": 1799,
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
  "limits": {
    "passedTopicsMax": 3
  },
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
    "callIntervalMs": 400,
    "largeBytes": 0,
    "burstMax": 2,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "subscriptions": {
      "rooms": 6,
      "publishIntervalMs": 39,
      "changeIntervalMs": [
        10,
        761
      ],
      "unused": 1,
      "patterns": false,
      "redisClients": 0,
      "history": false
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": []
}
