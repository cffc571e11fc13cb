# A member that is no neighbor suspects a peer whose narrow link delays the refutation.
{
  "rng": 910005158,
  "transport": "tls",
  "overlay": "ranked",
  "seeds": 0,
  "peers": 6,
  "forMs": 28642,
  "joinMs": 9956,
  "talkers": null,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 13000,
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
  "lan": {
    "isMesh": false,
    "network": "shop",
    "dnsDelayMs": [
      0,
      100
    ]
  },
  "churn": null,
  "files": null,
  "agent": {
    "topics": 2,
    "callIntervalMs": 500,
    "largeBytes": [
      150000,
      300000
    ],
    "burstMax": 0,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "crash",
      "atMs": 14055,
      "forMs": 283,
      "node": "peer 6",
      "keepsState": false,
      "moves": true,
      "death": "ended"
    },
    {
      "kind": "stranger",
      "atMs": 14408,
      "has": "no-secret",
      "node": "peer 6"
    },
    {
      "kind": "stranger",
      "atMs": 13554,
      "has": "no-secret"
    },
    {
      "kind": "narrow",
      "atMs": 14886,
      "forMs": 13756,
      "node": "peer 1",
      "bytesPerSecond": 8000
    }
  ]
}
