# in-order-or-gap: a subscriber gets an author's messages in order, and a gap in place of those that it misses
# after 17.797 s at peer 3 (10.89.0.3:7000): {"author":"10.199.0.6:7000","missed":16,"exact":true,"topics":{"":3,"topic-3":4,"topic-4":5,"topic-2":4},"reason":"expired"} does not fit the messages
{
  "rng": 802694,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 12,
  "forMs": 16497,
  "joinMs": 2246,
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
  "lan": {
    "isMesh": true,
    "dnsDelayMs": 0
  },
  "churn": null,
  "files": null,
  "agent": {
    "topics": 4,
    "callIntervalMs": 400,
    "largeBytes": [
      0,
      2000
    ],
    "burstMax": 100,
    "validators": 0.3,
    "old": 0.3,
    "busyMs": 0,
    "requests": true,
    "settings": {
      "retentionMs": 1984
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "weather",
      "atMs": 6331,
      "forMs": 13117,
      "loss": 0.10745254523677057
    },
    {
      "kind": "clock",
      "atMs": 4019,
      "node": "peer 6",
      "jumpMs": -123677,
      "rate": 1.0038822923749893
    },
    {
      "kind": "slow",
      "atMs": 5670,
      "forMs": 2410,
      "node": "peer 4",
      "paceMs": 38
    },
    {
      "kind": "weather",
      "atMs": 1883,
      "forMs": 4245,
      "reordering": 0.27439037649686143,
      "lateMs": [
        1,
        349
      ]
    },
    {
      "kind": "disconnect",
      "atMs": 1685,
      "node": "peer 5",
      "other": "peer 10",
      "isHeardByBoth": true
    },
    {
      "kind": "cut",
      "atMs": 6532,
      "forMs": 9965,
      "from": [
        "peer 3"
      ],
      "to": [
        "peer 1",
        "peer 2",
        "peer 4",
        "peer 5",
        "peer 6",
        "peer 7",
        "peer 8",
        "peer 9",
        "peer 10",
        "peer 11",
        "peer 12"
      ],
      "isOneWay": false
    },
    {
      "kind": "crash",
      "atMs": 6432,
      "forMs": 1257,
      "node": "peer 3",
      "keepsState": false,
      "death": "ended"
    }
  ]
}
