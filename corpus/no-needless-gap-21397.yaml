# The holder of a newcomer's history has more streams than it names at once.
{
  "rng": 21397,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 5,
  "forMs": 14498,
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
  "limits": {
    "announcedStreamsMax": 2
  },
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
      "rooms": 2,
      "publishIntervalMs": 300,
      "changeIntervalMs": 1000,
      "unused": 0,
      "patterns": false,
      "redisClients": 0,
      "history": [
        "peer 4"
      ]
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "close",
      "atMs": 4000,
      "keepsState": false,
      "moves": true,
      "forMs": 5915,
      "nodes": [
        "peer 4"
      ]
    },
    {
      "kind": "stop",
      "atMs": 9815,
      "forMs": 3683,
      "node": "peer 1"
    }
  ]
}
