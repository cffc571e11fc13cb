# arrives-in-time: a message of a running author arrives within 3 seconds, or within 15 seconds after the faults on its route have ended
# after 41.893 s at peer 1 (127.0.0.1:6001), peer 2 (127.0.0.1:6002): the program waits from 14800 ms on for over 20500 ms for message 721 (a4f60621e8686078) of 127.0.0.1:6002 on room:a0, although its route has been sound since 20300 ms
{
  "rng": 900001192,
  "transport": "tcp",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 3,
  "forMs": 15893,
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
      3179
    ],
    "largeBytes": 0,
    "burstMax": 0,
    "validators": 0,
    "old": 0.3,
    "busyMs": 0,
    "requests": true,
    "subscriptions": {
      "rooms": 1,
      "publishIntervalMs": 40,
      "changeIntervalMs": [
        10,
        795
      ],
      "unused": 0.3,
      "patterns": false,
      "redisClients": 0,
      "history": false
    },
    "settings": {
      "retentionMs": 1055
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "cut",
      "atMs": 3014,
      "forMs": 90451,
      "from": [
        "peer 3",
        "peer 1"
      ],
      "to": [
        "peer 2"
      ],
      "isOneWay": false
    },
    {
      "kind": "sleep",
      "atMs": 3130,
      "forMs": 8763,
      "node": "peer 3",
      "behindMs": 4000
    },
    {
      "kind": "crash",
      "atMs": 3630,
      "forMs": 100,
      "node": "peer 2",
      "keepsState": false,
      "death": "ended"
    }
  ]
}
