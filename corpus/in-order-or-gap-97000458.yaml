# in-order-or-gap: a subscriber gets an author's messages in order, and a gap in place of those that it misses
# after 12.083 s at peer 1 (127.0.0.1:6001), peer 11 (127.0.0.1:6011): message 313 (8acec21c1195d6b5) of 127.0.0.1:6011 on final reaches the program without message 279 (e0845bebadb6e2ac) of 127.0.0.1:6011 on topic-2
{
  "rng": 97000458,
  "transport": "tcp",
  "overlay": "ranked",
  "graph": "line",
  "seeds": 0,
  "peers": 11,
  "forMs": 10462,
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
    "topics": 2,
    "callIntervalMs": [
      10,
      2616
    ],
    "largeBytes": 0,
    "burstMax": 10,
    "validators": 0,
    "classic": 0.3,
    "busyMs": 0,
    "subscriptions": {
      "rooms": 1,
      "publishIntervalMs": 70,
      "changeIntervalMs": [
        10,
        524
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
      "kind": "crash",
      "atMs": 1977,
      "forMs": 9292,
      "node": "peer 5",
      "keepsState": false,
      "death": "reset"
    },
    {
      "kind": "leave",
      "atMs": 9575,
      "forMs": 331,
      "node": "peer 8",
      "keepsState": true
    },
    {
      "kind": "stop",
      "atMs": 6800,
      "forMs": 12037,
      "node": "peer 4"
    },
    {
      "kind": "cut",
      "atMs": 6446,
      "forMs": 13692,
      "from": [
        "peer 5",
        "peer 4",
        "peer 9",
        "peer 11",
        "peer 10",
        "peer 6",
        "peer 7",
        "peer 8"
      ],
      "to": [
        "peer 2",
        "peer 1",
        "peer 3"
      ],
      "isOneWay": false
    },
    {
      "kind": "crash",
      "atMs": 3036,
      "forMs": 45055,
      "node": "peer 9",
      "keepsState": true,
      "death": "reset"
    },
    {
      "kind": "leave",
      "atMs": 472,
      "forMs": 16534,
      "node": "peer 3",
      "keepsState": true
    },
    {
      "kind": "slow",
      "atMs": 7945,
      "forMs": 5727,
      "node": "peer 7",
      "paceMs": 26
    },
    {
      "kind": "leave",
      "atMs": 6731,
      "forMs": 544,
      "node": "peer 4",
      "keepsState": true
    }
  ]
}
