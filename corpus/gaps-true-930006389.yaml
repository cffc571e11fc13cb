# gaps-true: a newcomer kept asking a later process at an author's address, and its gap then had no count
{
  "rng": 930006389,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 5,
  "forMs": 23264,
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
    "burstMax": 0,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "subscriptions": {
      "rooms": 1,
      "publishIntervalMs": 300,
      "changeIntervalMs": 60000,
      "unused": 0,
      "patterns": false,
      "redisClients": 0,
      "history": [
        "peer 5"
      ]
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "job",
      "atMs": 5876,
      "keepsState": false,
      "moves": true,
      "node": "peer 3",
      "runs": 3
    },
    {
      "kind": "crash",
      "atMs": 12553,
      "forMs": null,
      "node": "peer 4",
      "keepsState": false,
      "moves": true,
      "death": "ended"
    },
    {
      "kind": "crash",
      "atMs": 13902,
      "forMs": 100,
      "node": "peer 2",
      "keepsState": false,
      "moves": true,
      "death": "reset"
    },
    {
      "kind": "close",
      "atMs": 4000,
      "keepsState": false,
      "moves": true,
      "forMs": 11304,
      "nodes": [
        "peer 5"
      ]
    }
  ]
}
