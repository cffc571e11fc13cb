# nothing-unreported: in the end, a subscriber has each message that a connected peer has, or a gap for it
# after 143.874 s at peer 5 (10.0.0.5:7000), peer 3 (10.101.0.7:7000): the program has neither message 15 (55a456b018fadfa4) of 10.198.0.3:7000 nor a gap for it
{
  "rng": 993002876,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 5,
  "forMs": 23874,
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
    "topics": 2,
    "callIntervalMs": [
      10,
      4000
    ],
    "largeBytes": [
      0,
      2000
    ],
    "burstMax": 3,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "subscriptions": {
      "rooms": 4,
      "publishIntervalMs": 600,
      "changeIntervalMs": 1000,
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
      "kind": "job",
      "atMs": 4528,
      "keepsState": false,
      "moves": true,
      "node": "peer 3",
      "runs": 3
    },
    {
      "kind": "crash",
      "atMs": 10938,
      "forMs": 100,
      "node": "peer 2",
      "keepsState": false,
      "moves": true,
      "death": "ended"
    },
    {
      "kind": "deploy",
      "atMs": 11553,
      "keepsState": false,
      "moves": true,
      "nodes": [
        "peer 4",
        "peer 1",
        "peer 2"
      ]
    },
    {
      "kind": "cut",
      "atMs": 4000,
      "forMs": 11354,
      "from": [
        "peer 5"
      ],
      "to": [
        "peer 3",
        "peer 4",
        "peer 1",
        "peer 2"
      ],
      "isOneWay": false
    }
  ]
}
