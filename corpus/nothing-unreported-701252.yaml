# nothing-unreported: in the end, a subscriber has each message that a connected peer has, or a gap for it
# after 152.669 s at peer 3 (10.104.0.3:7000), peer 6 (10.14.0.6:7000): it has neither message 1 (b526aef1a341cfe6) of 10.14.0.6:7000 on topic-1 nor a gap for it
{
  "rng": 701252,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 7,
  "forMs": 22669,
  "joinMs": 0,
  "talkers": null,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 13000,
    "strikesMax": 3,
    "neighborsMin": 2,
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
      4534
    ],
    "largeBytes": 0,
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
      "kind": "firewall",
      "atMs": 0,
      "forMs": 40516,
      "node": "peer 7"
    },
    {
      "kind": "sleep",
      "atMs": 9476,
      "forMs": 9193,
      "node": "peer 3",
      "behindMs": 4000
    }
  ]
}
