# A newcomer takes a stream from a relay that is still fetching its history.
{
  "rng": 910008252,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 5,
  "forMs": 19236,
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
    "topics": 2,
    "callIntervalMs": [
      10,
      4000
    ],
    "largeBytes": [
      0,
      2000
    ],
    "burstMax": 3,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "subscriptions": {
      "rooms": 8,
      "publishIntervalMs": 300,
      "changeIntervalMs": 1000,
      "unused": 0,
      "patterns": false,
      "redisClients": 0,
      "history": [
        "peer 2"
      ]
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "job",
      "atMs": 5669,
      "keepsState": false,
      "moves": true,
      "node": "peer 5",
      "runs": 1
    },
    {
      "kind": "crash",
      "atMs": 11639,
      "forMs": 100,
      "node": "peer 4",
      "keepsState": false,
      "moves": true,
      "death": "reset"
    },
    {
      "kind": "close",
      "atMs": 4000,
      "keepsState": false,
      "moves": true,
      "forMs": 8399,
      "nodes": [
        "peer 2"
      ]
    },
    {
      "kind": "cut",
      "atMs": 12299,
      "forMs": 5937,
      "from": [
        "peer 2",
        "peer 5",
        "peer 3"
      ],
      "to": [
        "peer 1",
        "peer 4"
      ],
      "isOneWay": false
    }
  ]
}
