# gaps-true: a gap counts only the subscriber's topics and no messages from before its start, and is vague only if the peer cannot know better; it disconnects only clients that it can concern
# after 28.496 s at peer 1 (10.18.0.1:7000): {"author":"","missed":0,"reason":"expired","exact":false,"topics":{},"unknown":true} comes although no table has overflowed
{
  "rng": 250116687,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 3,
  "forMs": 26071,
  "joinMs": 3443,
  "talkers": null,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 13000,
    "strikesMax": 3,
    "neighborsMin": 2,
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
    "topics": 1,
    "callIntervalMs": [
      8011,
      8511
    ],
    "largeBytes": 0,
    "burstMax": 0,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "subscriptions": {
      "rooms": 2,
      "publishIntervalMs": 66,
      "changeIntervalMs": [
        10,
        261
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
      "kind": "cut",
      "atMs": 7511,
      "forMs": 18560,
      "from": [
        "peer 1"
      ],
      "to": [
        "peer 2",
        "peer 3"
      ],
      "isOneWay": false
    },
    {
      "kind": "crash",
      "atMs": 9511,
      "forMs": null,
      "node": "peer 2",
      "keepsState": false,
      "death": "silent"
    },
    {
      "kind": "close",
      "atMs": 18791,
      "keepsState": false,
      "forMs": null,
      "nodes": [
        "peer 3"
      ]
    }
  ]
}
