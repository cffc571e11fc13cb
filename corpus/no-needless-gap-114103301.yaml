# no-needless-gap: only a validator on the route causes a gap while the author, or the member to which it has handed over, retains the messages, and it retains them for a subscriber that makes progress
# after 20.958 s at peer 5 (127.0.0.1:6005): {"author":"127.0.0.1:6003","missed":4,"exact":true,"topics":{"room:b0":4},"reason":"expired"} is about messages that are still retained
{
  "rng": 114103301,
  "transport": "tcp",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 5,
  "forMs": 20929,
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
      "rooms": 2,
      "publishIntervalMs": 600,
      "changeIntervalMs": 60000,
      "unused": 0,
      "patterns": false,
      "redisClients": 0,
      "history": true
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "job",
      "atMs": 4849,
      "keepsState": false,
      "moves": false,
      "node": "peer 2",
      "runs": 2
    },
    {
      "kind": "crash",
      "atMs": 9207,
      "forMs": 100,
      "node": "peer 4",
      "keepsState": false,
      "moves": false,
      "death": "ended"
    },
    {
      "kind": "deploy",
      "atMs": 10414,
      "keepsState": false,
      "moves": false,
      "nodes": [
        "peer 3",
        "peer 5",
        "peer 4"
      ]
    },
    {
      "kind": "close",
      "atMs": 4000,
      "keepsState": false,
      "moves": false,
      "forMs": 8764,
      "nodes": [
        "peer 1"
      ]
    },
    {
      "kind": "stop",
      "atMs": 12664,
      "forMs": 7265,
      "node": "peer 5"
    },
    {
      "kind": "stop",
      "atMs": 12664,
      "forMs": 7265,
      "node": "peer 4"
    }
  ]
}
