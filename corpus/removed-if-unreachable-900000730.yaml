# removed-if-unreachable: flooded lines alone overload a narrow link, so liveness replies are late
{
  "rng": 900000730,
  "transport": "tls",
  "overlay": "mesh",
  "isClosed": true,
  "seeds": 0,
  "peers": 12,
  "forMs": 18825,
  "joinMs": 776,
  "talkers": 0,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 1000,
    "strikesMax": 3,
    "neighborsMin": 3,
    "neighborsMax": 512,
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
    "callIntervalMs": 500,
    "largeBytes": [
      150000,
      300000
    ],
    "burstMax": 0,
    "validators": 0.3,
    "classic": 0,
    "busyMs": 4335,
    "requests": true,
    "settings": {
      "messageRate": 100
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "crash",
      "atMs": 794,
      "forMs": 13027,
      "node": "peer 7",
      "keepsState": false,
      "death": "silent"
    },
    {
      "kind": "narrow",
      "atMs": 5021,
      "forMs": 13804,
      "node": "peer 1",
      "bytesPerSecond": 8000
    }
  ]
}
