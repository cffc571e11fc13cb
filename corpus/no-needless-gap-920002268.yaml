# The only copy is with a later process at the author's address, which a newcomer has yet to reach.
{
  "rng": 920002268,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 5,
  "forMs": 23549,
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
      "changeIntervalMs": 1000,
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
      "kind": "close",
      "atMs": 5206,
      "keepsState": false,
      "moves": false,
      "forMs": null,
      "nodes": [
        "peer 3"
      ]
    },
    {
      "kind": "deploy",
      "atMs": 11796,
      "keepsState": false,
      "moves": false,
      "nodes": [
        "peer 1",
        "peer 4",
        "peer 2"
      ]
    },
    {
      "kind": "close",
      "atMs": 4000,
      "keepsState": false,
      "moves": false,
      "forMs": 10800,
      "nodes": [
        "peer 5"
      ]
    },
    {
      "kind": "cut",
      "atMs": 14700,
      "forMs": 7849,
      "from": [
        "peer 5",
        "peer 3",
        "peer 4"
      ],
      "to": [
        "peer 2",
        "peer 1"
      ],
      "isOneWay": false
    }
  ]
}
