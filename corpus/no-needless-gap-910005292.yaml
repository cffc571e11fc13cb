# no-needless-gap: a subscriber that was frozen took a later process at the author's address for the author, and sought no holder
{
  "rng": 910005292,
  "transport": "tcp",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 5,
  "forMs": 19912,
  "joinMs": 0,
  "talkers": 0,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 1000,
    "strikesMax": 3,
    "neighborsMin": 4,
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
  "lan": null,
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
      "publishIntervalMs": 600,
      "changeIntervalMs": 60000,
      "unused": 0,
      "patterns": false,
      "redisClients": 0,
      "history": false
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "job",
      "atMs": 4609,
      "keepsState": false,
      "moves": false,
      "node": "peer 3",
      "runs": 3
    },
    {
      "kind": "deploy",
      "atMs": 9098,
      "keepsState": false,
      "moves": false,
      "nodes": [
        "peer 2",
        "peer 5",
        "peer 4"
      ]
    },
    {
      "kind": "deploy",
      "atMs": 12568,
      "keepsState": false,
      "moves": false,
      "nodes": [
        "peer 2",
        "peer 5",
        "peer 4"
      ]
    },
    {
      "kind": "stop",
      "atMs": 4000,
      "forMs": 11022,
      "node": "peer 1"
    },
    {
      "kind": "cut",
      "atMs": 14922,
      "forMs": 3990,
      "from": [
        "peer 1",
        "peer 3",
        "peer 4"
      ],
      "to": [
        "peer 5",
        "peer 2"
      ],
      "isOneWay": false
    }
  ]
}
