# reaches-all: behind a classic relay, a text waits for the beginning of its stream, and then for a hole
{
  "rng": 111100702,
  "transport": "tcp",
  "overlay": "ranked",
  "graph": "ring",
  "seeds": 0,
  "peers": 9,
  "forMs": 4410,
  "joinMs": 2093,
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
    "topics": 1,
    "callIntervalMs": [
      10,
      441
    ],
    "largeBytes": 0,
    "burstMax": 3,
    "validators": 0,
    "classic": 0.3,
    "busyMs": 0,
    "subscriptions": {
      "rooms": 1,
      "publishIntervalMs": 30,
      "changeIntervalMs": [
        10,
        221
      ],
      "unused": 0.3,
      "patterns": false,
      "redisClients": 0,
      "history": true
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": []
}
