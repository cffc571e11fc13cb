# no-needless-gap: a subscriber's only live neighbor poses as a validator
{
  "rng": 910022167,
  "transport": "tcp",
  "overlay": "ranked",
  "seeds": 1,
  "peers": 5,
  "forMs": 3003,
  "joinMs": 0,
  "talkers": 0,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 4000,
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
    "topics": 1,
    "callIntervalMs": [
      10,
      300
    ],
    "largeBytes": 0,
    "burstMax": 25,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "lie": "refuses",
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "crash",
      "atMs": 2566,
      "forMs": null,
      "node": "peer 5",
      "keepsState": true,
      "death": "ended"
    }
  ]
}
