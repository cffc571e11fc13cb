# members-agree: every member list shows exactly the running peers as alive, with their tags
# after 76.323 s at peer 2 (10.169.0.2:7000): its list lacks [] and has [peer-1 10.21.0.1:7000 alive]
{
  "rng": 98160200,
  "transport": "tls",
  "overlay": "ranked",
  "seeds": 0,
  "peers": 3,
  "forMs": 16323,
  "joinMs": 0,
  "talkers": 0,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 4000,
    "strikesMax": 3,
    "neighborsMin": 2,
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
  "lan": {
    "isMesh": false,
    "dnsDelayMs": 0
  },
  "churn": null,
  "files": null,
  "agent": {
    "topics": 1,
    "callIntervalMs": 400,
    "largeBytes": 0,
    "burstMax": 0,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "subscriptions": {
      "rooms": 1,
      "publishIntervalMs": 41,
      "changeIntervalMs": [
        10,
        164
      ],
      "unused": 1,
      "patterns": false,
      "redisClients": 0,
      "history": false
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "narrow",
      "atMs": 7467,
      "forMs": 8856,
      "node": "peer 1",
      "bytesPerSecond": 16000
    },
    {
      "kind": "cut",
      "atMs": 7467,
      "forMs": 8856,
      "from": [
        "peer 1"
      ],
      "to": [
        "peer 3"
      ],
      "isOneWay": false
    },
    {
      "kind": "crash",
      "atMs": 16059,
      "forMs": null,
      "node": "peer 1",
      "keepsState": false,
      "death": "silent"
    }
  ]
}
