# nothing-unreported: in the end, a subscriber has each message that a connected peer has, or a gap for it
# after 139.520 s at peer 2 (10.179.0.2:7000), peer 5 (10.253.0.5:7000): it has neither message 27 (9f7714c441a7f991) of 10.253.0.5:7000 on topic-2 nor a gap for it
{
  "rng": 1000342,
  "transport": "tls",
  "overlay": "ranked",
  "seeds": 0,
  "peers": 8,
  "forMs": 19520,
  "joinMs": 2260,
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
  "lan": {
    "isMesh": false,
    "dnsDelayMs": 0
  },
  "churn": null,
  "files": null,
  "agent": {
    "topics": 3,
    "callIntervalMs": [
      10,
      3904
    ],
    "largeBytes": 0,
    "burstMax": 10,
    "validators": 0,
    "old": 0.3,
    "busyMs": 0,
    "requests": true,
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "clock",
      "atMs": 7116,
      "node": "peer 5",
      "jumpMs": -192922,
      "rate": 0.9674705628055075
    },
    {
      "kind": "sleep",
      "atMs": 5585,
      "forMs": 9935,
      "node": "peer 2",
      "behindMs": 4000
    },
    {
      "kind": "job",
      "atMs": 5685,
      "keepsState": false,
      "moves": false,
      "node": "peer 1",
      "runs": 2
    }
  ]
}
