# nothing-unreported: in the end, a subscriber has each message that a connected peer has, or a gap for it
# after 129.646 s at peer 2 (10.112.0.2:7000), peer 4 (10.168.0.5:7000): the program has neither message 1 (b526aef1a341cfe6) of 10.222.0.4:7000 nor a gap for it
{
  "rng": 280401265,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 4,
  "forMs": 8646,
  "joinMs": 0,
  "talkers": null,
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
  "limits": {
    "streamsMax": 2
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
  "lan": {
    "isMesh": true,
    "dnsDelayMs": [
      0,
      20000
    ]
  },
  "churn": null,
  "files": null,
  "agent": {
    "topics": 1,
    "callIntervalMs": [
      10,
      3458
    ],
    "largeBytes": [
      0,
      2000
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
      "kind": "sleep",
      "atMs": 4013,
      "forMs": 9278,
      "node": "peer 2",
      "behindMs": 500
    },
    {
      "kind": "job",
      "atMs": 4113,
      "keepsState": false,
      "moves": true,
      "node": "peer 4",
      "runs": 2
    }
  ]
}
