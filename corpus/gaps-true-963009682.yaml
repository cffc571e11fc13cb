# gaps-true: the checker demanded an exact gap of a peer that had started among the lost messages
{
  "rng": 963009682,
  "transport": "tcp",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 9,
  "forMs": 13401,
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
    "topics": 3,
    "callIntervalMs": 400,
    "largeBytes": [
      0,
      2000
    ],
    "burstMax": 3,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "settings": {
      "retentionMs": 1325
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "cut",
      "atMs": 785,
      "forMs": 65483,
      "from": [
        "peer 4",
        "peer 7",
        "peer 6",
        "peer 1",
        "peer 2"
      ],
      "to": [
        "peer 9",
        "peer 3",
        "peer 5",
        "peer 8"
      ],
      "isOneWay": false
    },
    {
      "kind": "crash",
      "atMs": 3359,
      "forMs": 3717,
      "node": "peer 3",
      "keepsState": false,
      "death": "ended"
    }
  ]
}
