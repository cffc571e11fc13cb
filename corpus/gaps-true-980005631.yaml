# gaps-true: only a flooded line had ended the gap before, so the next gap could not be exact
{
  "rng": 980005631,
  "transport": "tcp",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 4,
  "forMs": 12421,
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
    "topics": 2,
    "callIntervalMs": 400,
    "largeBytes": [
      0,
      2000
    ],
    "burstMax": 100,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "cut",
      "atMs": 3100,
      "forMs": 7321,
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
      "atMs": 5100,
      "forMs": 100,
      "node": "peer 3",
      "keepsState": false,
      "death": "ended"
    },
    {
      "kind": "narrow",
      "atMs": 3100,
      "forMs": 9321,
      "node": "peer 4",
      "bytesPerSecond": 16000
    },
    {
      "kind": "crash",
      "atMs": 11660,
      "forMs": null,
      "node": "peer 4",
      "keepsState": false,
      "death": "silent"
    }
  ]
}
