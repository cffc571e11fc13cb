# gaps-true: the checker blamed a peer for disconnecting a Redis client after a late gap behind an old relay
{
  "rng": 960002051,
  "transport": "tls",
  "overlay": "ranked",
  "graph": "ring",
  "isClosed": false,
  "seeds": 0,
  "peers": 4,
  "forMs": 9854,
  "joinMs": 1445,
  "talkers": 0,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 4000,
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
    "topics": 4,
    "callIntervalMs": [
      10,
      1971
    ],
    "largeBytes": 0,
    "burstMax": 10,
    "validators": 0,
    "old": 0.3,
    "busyMs": 2036,
    "requests": true,
    "subscriptions": {
      "rooms": 6,
      "publishIntervalMs": 25,
      "changeIntervalMs": [
        10,
        99
      ],
      "unused": 0,
      "patterns": true,
      "redisClients": 1,
      "history": false
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "weather",
      "atMs": 487,
      "forMs": 478,
      "loss": 0.1363134880210334
    },
    {
      "kind": "crash",
      "atMs": 5354,
      "forMs": 100,
      "node": "peer 2",
      "keepsState": false,
      "death": "ended"
    },
    {
      "kind": "sleep",
      "atMs": 5854,
      "forMs": 2000,
      "node": "peer 3",
      "behindMs": 0
    },
    {
      "kind": "cut",
      "atMs": 5854,
      "forMs": 4000,
      "from": [
        "peer 4"
      ],
      "to": [
        "peer 2"
      ],
      "isOneWay": false
    },
    {
      "kind": "job",
      "atMs": 5954,
      "keepsState": false,
      "moves": false,
      "node": "peer 4",
      "runs": 1
    }
  ]
}
