# A newcomer with history never hears of the author, and the one holder is frozen.
{
  "rng": 101,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 5,
  "forMs": 12925,
  "joinMs": 0,
  "talkers": 0,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 1000,
    "strikesMax": 3,
    "neighborsMin": 4,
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
    "topics": 1,
    "callIntervalMs": [
      10,
      4000
    ],
    "largeBytes": 0,
    "burstMax": 3,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "subscriptions": {
      "rooms": 2,
      "publishIntervalMs": 300,
      "changeIntervalMs": 60000,
      "unused": 0,
      "patterns": false,
      "redisClients": 0,
      "history": [
        "peer 4"
      ]
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "job",
      "atMs": 4605,
      "keepsState": false,
      "moves": false,
      "node": "peer 1",
      "runs": 2
    },
    {
      "kind": "close",
      "atMs": 4000,
      "keepsState": false,
      "moves": false,
      "forMs": 4808,
      "nodes": [
        "peer 4"
      ]
    },
    {
      "kind": "stop",
      "atMs": 8708,
      "forMs": 3217,
      "node": "peer 2"
    },
    {
      "kind": "stop",
      "atMs": 8708,
      "forMs": 3217,
      "node": "peer 5"
    }
  ]
}
