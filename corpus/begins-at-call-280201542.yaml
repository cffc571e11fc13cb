# begins-at-call: where the clocks agree, a subscription without `history` gets no message from much more than a second before its call
# after 17.167 s at peer 2 (127.0.0.1:6002), peer 6 (127.0.0.1:6006): message 34 (14cc268e639c9f2c) of 127.0.0.1:6006 on room:a0 reaches the program although it was published 14461 ms before the subscription
{
  "rng": 280201542,
  "transport": "tcp",
  "overlay": "ranked",
  "graph": "line",
  "seeds": 0,
  "peers": 6,
  "forMs": 22182,
  "joinMs": 0,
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
    "topics": 1,
    "callIntervalMs": [
      10,
      5546
    ],
    "largeBytes": 0,
    "burstMax": 0,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "subscriptions": {
      "rooms": 1,
      "publishIntervalMs": 148,
      "changeIntervalMs": [
        10,
        222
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
      "kind": "leave",
      "atMs": 964,
      "forMs": 14526,
      "node": "peer 4",
      "keepsState": false
    },
    {
      "kind": "leave",
      "atMs": 14323,
      "forMs": 695,
      "node": "peer 1",
      "keepsState": true
    },
    {
      "kind": "cut",
      "atMs": 2047,
      "forMs": 8895,
      "from": [
        "peer 5"
      ],
      "to": [
        "peer 3",
        "peer 6",
        "peer 1",
        "peer 2",
        "peer 4"
      ],
      "isOneWay": false
    },
    {
      "kind": "slow",
      "atMs": 15959,
      "forMs": 321,
      "node": "peer 6",
      "paceMs": 46
    }
  ]
}
