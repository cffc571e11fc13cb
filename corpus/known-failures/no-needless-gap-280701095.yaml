# no-needless-gap: only a validator on the route causes a gap while the author, or the member to which it has handed over, retains the messages
# after 44.337 s at peer 5 (127.0.0.1:6005): {"author":"127.0.0.1:6002","missed":1,"exact":false,"topics":{},"reason":"expired"} is about messages that are still retained
{
  "rng": 280701095,
  "transport": "tcp",
  "overlay": "ranked",
  "graph": "line",
  "seeds": 0,
  "peers": 5,
  "forMs": 58414,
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
      5841
    ],
    "largeBytes": 0,
    "burstMax": 2,
    "validators": 0.3,
    "classic": 0,
    "busyMs": 0,
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "cut",
      "atMs": 4382,
      "forMs": 45015,
      "from": [
        "peer 5"
      ],
      "to": [
        "peer 2",
        "peer 1",
        "peer 4",
        "peer 3"
      ],
      "isOneWay": true
    }
  ]
}
