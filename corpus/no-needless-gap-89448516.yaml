# no-needless-gap: only a validator causes a gap while the author, or the member to which it has handed over, retains the messages
# after 7.648 s at peer 6 (10.179.0.6:7000): {"author":"10.11.0.3:7000","missed":2,"exact":true,"topics":{"room:b0":2},"reason":"expired"} is about messages that are still retained
{
  "rng": 89448516,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 8,
  "forMs": 9729,
  "joinMs": 8393,
  "talkers": null,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 13000,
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
    "dnsDelayMs": 0
  },
  "churn": null,
  "files": null,
  "agent": {
    "topics": 1,
    "callIntervalMs": 1000,
    "largeBytes": 0,
    "burstMax": 0,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "subscriptions": {
      "rooms": 2,
      "publishIntervalMs": 130,
      "changeIntervalMs": [
        10,
        195
      ],
      "unused": 0.3,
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
      "atMs": 5927,
      "forMs": 321,
      "node": "peer 8",
      "keepsState": false,
      "moves": true
    },
    {
      "kind": "cut",
      "atMs": 1046,
      "forMs": 11777,
      "from": [
        "peer 2",
        "peer 6",
        "peer 1"
      ],
      "to": [
        "peer 3",
        "peer 4",
        "peer 5",
        "peer 7",
        "peer 8"
      ],
      "isOneWay": false
    },
    {
      "kind": "stop",
      "atMs": 4030,
      "forMs": 5000,
      "node": "peer 3"
    }
  ]
}
