# A newcomer gives up the messages of an ended author at once, because a new process has that author's address.
# after 16.651 s at peer 1 (10.35.0.9:7000): {"author":"10.112.0.6:7000","missed":8,"exact":true,"topics":{"":3,"topic-1":5},"reason":"expired"} is about messages that are still retained
{
  "rng": 44,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 5,
  "forMs": 19656,
  "joinMs": 0,
  "talkers": 0,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 1000,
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
    "dnsDelayMs": 0
  },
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
      "rooms": 4,
      "publishIntervalMs": 600,
      "changeIntervalMs": 60000,
      "unused": 0,
      "patterns": false,
      "redisClients": 0,
      "history": [
        "peer 1"
      ]
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "job",
      "atMs": 4973,
      "keepsState": false,
      "moves": true,
      "node": "peer 4",
      "runs": 3
    },
    {
      "kind": "deploy",
      "atMs": 9240,
      "keepsState": false,
      "moves": true,
      "nodes": [
        "peer 5",
        "peer 2",
        "peer 3"
      ]
    },
    {
      "kind": "close",
      "atMs": 4000,
      "keepsState": false,
      "moves": true,
      "forMs": 9029,
      "nodes": [
        "peer 1"
      ]
    },
    {
      "kind": "stop",
      "atMs": 12929,
      "forMs": 5727,
      "node": "peer 3"
    },
    {
      "kind": "stop",
      "atMs": 12929,
      "forMs": 5727,
      "node": "peer 2"
    }
  ]
}
