# no-needless-gap: the only way around a liar led through a validator that had refused a message too
{
  "rng": 983005451,
  "transport": "tcp",
  "overlay": "ranked",
  "seeds": 1,
  "peers": 4,
  "forMs": 54283,
  "joinMs": 1240,
  "talkers": 0,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 1000,
    "strikesMax": 3,
    "neighborsMin": 2,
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
    "topics": 4,
    "callIntervalMs": [
      10,
      5428
    ],
    "largeBytes": 0,
    "burstMax": 3,
    "validators": 0.3,
    "classic": 0,
    "busyMs": 990,
    "lie": "refuses",
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": []
}
