# A newcomer with history first reaches a member that has only samples of the streams.
{
  "rng": 885,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 5,
  "forMs": 17066,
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
      "rooms": 4,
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
      "atMs": 5255,
      "keepsState": false,
      "moves": false,
      "node": "peer 3",
      "runs": 3
    },
    {
      "kind": "crash",
      "atMs": 9780,
      "forMs": null,
      "node": "peer 4",
      "keepsState": false,
      "moves": false,
      "death": "reset"
    },
    {
      "kind": "crash",
      "atMs": 10323,
      "forMs": 100,
      "node": "peer 1",
      "keepsState": false,
      "moves": false,
      "death": "reset"
    },
    {
      "kind": "close",
      "atMs": 4000,
      "keepsState": false,
      "moves": false,
      "forMs": 8276,
      "nodes": [
        "peer 2"
      ]
    },
    {
      "kind": "cut",
      "atMs": 12176,
      "forMs": 3890,
      "from": [
        "peer 2",
        "peer 3",
        "peer 1"
      ],
      "to": [
        "peer 4",
        "peer 5"
      ],
      "isOneWay": false
    }
  ]
}
