# begins-at-call: where the clocks agree, a subscription without `history` gets no message from much more than a second before its call
# after 20.534 s at peer 2 (10.25.0.2:7000), peer 3 (10.185.0.3:7000): message 178 (a4cad84d5fea56c2) of 10.185.0.3:7000 on room:a1 reaches Redis client 1 on room:a1 although it was published 15443 ms before the subscription
{
  "rng": 994004195,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 3,
  "forMs": 20173,
  "joinMs": 3508,
  "talkers": null,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 13000,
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
    "dnsDelayMs": [
      0,
      20000
    ]
  },
  "churn": null,
  "files": null,
  "agent": {
    "topics": 2,
    "callIntervalMs": 500,
    "largeBytes": [
      150000,
      300000
    ],
    "burstMax": 0,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "subscriptions": {
      "rooms": 12,
      "publishIntervalMs": 51,
      "changeIntervalMs": [
        10,
        202
      ],
      "unused": 0,
      "patterns": true,
      "redisClients": 2,
      "history": false
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "narrow",
      "atMs": 6899,
      "forMs": 13274,
      "node": "peer 3",
      "bytesPerSecond": 8000
    }
  ]
}
