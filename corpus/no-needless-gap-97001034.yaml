# no-needless-gap: only a validator causes a gap while the author, or the member to which it has handed over, retains the messages
# after 9.528 s at peer 12 (127.0.0.1:6012): {"author":"127.0.0.1:6011","missed":1,"exact":true,"topics":{"room:b0":1},"reason":"expired"} is about messages that are still retained
{
  "rng": 97001034,
  "transport": "tcp",
  "overlay": "ranked",
  "seeds": 1,
  "peers": 12,
  "forMs": 17398,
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
  "lan": null,
  "churn": null,
  "files": null,
  "agent": {
    "topics": 1,
    "callIntervalMs": [
      10,
      3480
    ],
    "largeBytes": 0,
    "burstMax": 2,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "subscriptions": {
      "rooms": 6,
      "publishIntervalMs": 116,
      "changeIntervalMs": [
        10,
        174
      ],
      "unused": 0,
      "patterns": true,
      "redisClients": 0,
      "history": false
    },
    "lie": "refuses",
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "slow",
      "atMs": 3576,
      "forMs": 7104,
      "node": "peer 11",
      "paceMs": 13
    },
    {
      "kind": "leave",
      "atMs": 4208,
      "forMs": 544,
      "node": "peer 3",
      "keepsState": false
    },
    {
      "kind": "stop",
      "atMs": 5066,
      "forMs": 6003,
      "node": "peer 10"
    },
    {
      "kind": "leave",
      "atMs": 1539,
      "forMs": 86699,
      "node": "peer 4",
      "keepsState": false
    },
    {
      "kind": "leave",
      "atMs": 2332,
      "forMs": 728,
      "node": "peer 5",
      "keepsState": true
    },
    {
      "kind": "sleep",
      "atMs": 3971,
      "forMs": 9427,
      "node": "peer 2",
      "behindMs": 0
    },
    {
      "kind": "crash",
      "atMs": 4471,
      "forMs": 100,
      "node": "peer 1",
      "keepsState": false,
      "death": "ended"
    }
  ]
}
