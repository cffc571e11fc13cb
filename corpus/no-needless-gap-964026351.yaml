# no-needless-gap: the checker overlooked the validator of a relay that was also the liar
{
  "rng": 964026351,
  "transport": "tls",
  "overlay": "ranked",
  "graph": "ring",
  "isClosed": true,
  "seeds": 0,
  "peers": 4,
  "forMs": 56250,
  "joinMs": 202,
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
    "topics": 3,
    "callIntervalMs": [
      10,
      5625
    ],
    "largeBytes": [
      0,
      200000
    ],
    "burstMax": 100,
    "validators": 0.3,
    "classic": 0,
    "busyMs": 5226,
    "lie": "withholds",
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "crash",
      "atMs": 23294,
      "forMs": 32735,
      "node": "peer 1",
      "keepsState": true,
      "death": "silent"
    },
    {
      "kind": "weather",
      "atMs": 35552,
      "forMs": 23679,
      "latencyMs": {
        "kind": "lognormal",
        "median": 37,
        "sigma": 0.7
      }
    },
    {
      "kind": "leave",
      "atMs": 27975,
      "forMs": 165,
      "node": "peer 4",
      "keepsState": true
    },
    {
      "kind": "crash",
      "atMs": 22733,
      "forMs": null,
      "node": "peer 3",
      "keepsState": true,
      "death": "ended"
    }
  ]
}
