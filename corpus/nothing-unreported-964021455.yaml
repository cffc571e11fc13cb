# nothing-unreported: a neighbor that claimed more messages kept a subscriber from hearing how far another had come
{
  "rng": 964021455,
  "transport": "tls",
  "overlay": "mesh",
  "isClosed": false,
  "seeds": 0,
  "peers": 4,
  "forMs": 12232,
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
    "topics": 4,
    "callIntervalMs": 400,
    "largeBytes": [
      0,
      2000
    ],
    "burstMax": 100,
    "validators": 0.3,
    "classic": 0,
    "busyMs": 1066,
    "requests": true,
    "lie": "claims",
    "settings": {
      "retentionBytes": 65536
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "cut",
      "atMs": 4083,
      "forMs": 6149,
      "from": [
        "peer 2"
      ],
      "to": [
        "peer 1",
        "peer 3",
        "peer 4"
      ],
      "isOneWay": false
    },
    {
      "kind": "crash",
      "atMs": 6083,
      "forMs": 100,
      "node": "peer 3",
      "keepsState": false,
      "death": "ended"
    },
    {
      "kind": "narrow",
      "atMs": 4083,
      "forMs": 8149,
      "node": "peer 4",
      "bytesPerSecond": 16000
    },
    {
      "kind": "cut",
      "atMs": 4083,
      "forMs": 8149,
      "from": [
        "peer 4"
      ],
      "to": [
        "peer 2"
      ],
      "isOneWay": false
    },
    {
      "kind": "crash",
      "atMs": 11196,
      "forMs": null,
      "node": "peer 4",
      "keepsState": false,
      "death": "silent"
    }
  ]
}
