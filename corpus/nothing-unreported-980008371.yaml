# nothing-unreported: a relay mistook a corrected beginning for the end of its backfill, and let its neighbor wait in silence
{
  "rng": 980008371,
  "transport": "tcp",
  "overlay": "ranked",
  "graph": "line",
  "seeds": 0,
  "peers": 4,
  "forMs": 8488,
  "joinMs": 730,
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
      1698
    ],
    "largeBytes": 0,
    "burstMax": 0,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "subscriptions": {
      "rooms": 1,
      "publishIntervalMs": 22,
      "changeIntervalMs": [
        10,
        425
      ],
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
      "kind": "stop",
      "atMs": 1393,
      "forMs": 7129,
      "node": "peer 1"
    },
    {
      "kind": "leave",
      "atMs": 95,
      "forMs": 140,
      "node": "peer 1",
      "keepsState": false
    },
    {
      "kind": "crash",
      "atMs": 1037,
      "forMs": 1141,
      "node": "peer 4",
      "keepsState": false,
      "death": "ended"
    },
    {
      "kind": "leave",
      "atMs": 1685,
      "forMs": 6335,
      "node": "peer 2",
      "keepsState": true
    },
    {
      "kind": "clock",
      "atMs": 2001,
      "node": "peer 3",
      "jumpMs": 120322,
      "rate": 1.053150371863852
    },
    {
      "kind": "cut",
      "atMs": 3350,
      "forMs": 12643,
      "from": [
        "peer 2",
        "peer 3"
      ],
      "to": [
        "peer 4",
        "peer 1"
      ],
      "isOneWay": false
    },
    {
      "kind": "sleep",
      "atMs": 4488,
      "forMs": 2000,
      "node": "peer 3",
      "behindMs": 0
    },
    {
      "kind": "job",
      "atMs": 4588,
      "keepsState": true,
      "moves": false,
      "node": "peer 4",
      "runs": 1
    }
  ]
}
