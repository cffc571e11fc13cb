# gaps-true: a gap counts only the subscriber's topics and no messages from before its start, and is vague only if the peer cannot know better; it disconnects only clients that it can concern
# after 28.074 s at peer 3 (10.222.0.3:7000): {"author":"","missed":0,"reason":"expired","exact":false,"topics":{},"unknown":true} comes although no table has overflowed
{
  "rng": 280302508,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 3,
  "forMs": 22517,
  "joinMs": 0,
  "talkers": null,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 1000,
    "strikesMax": 3,
    "neighborsMin": 3,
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
      5000
    ]
  },
  "churn": null,
  "files": null,
  "agent": {
    "topics": 1,
    "callIntervalMs": [
      3821,
      4321
    ],
    "largeBytes": 0,
    "burstMax": 0,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "subscriptions": {
      "rooms": 1,
      "publishIntervalMs": 151,
      "changeIntervalMs": [
        10,
        1126
      ],
      "unused": 0,
      "patterns": true,
      "redisClients": 0,
      "history": true
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "cut",
      "atMs": 3321,
      "forMs": 19196,
      "from": [
        "peer 3"
      ],
      "to": [
        "peer 1",
        "peer 2"
      ],
      "isOneWay": false
    },
    {
      "kind": "crash",
      "atMs": 5321,
      "forMs": null,
      "node": "peer 2",
      "keepsState": false,
      "death": "ended"
    },
    {
      "kind": "close",
      "atMs": 14919,
      "keepsState": false,
      "forMs": null,
      "nodes": [
        "peer 1"
      ]
    }
  ]
}
