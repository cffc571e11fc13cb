# nothing-unreported: a peer guessed a beginning from an old relay's line, although the author had connected since
{
  "rng": 964029711,
  "transport": "tls",
  "overlay": "mesh",
  "isClosed": true,
  "seeds": 0,
  "peers": 4,
  "forMs": 12967,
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
    "callIntervalMs": 400,
    "largeBytes": 0,
    "burstMax": 10,
    "validators": 0,
    "old": 0.3,
    "busyMs": 0,
    "requests": true,
    "settings": {
      "retentionMs": 1831
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "leave",
      "atMs": 5686,
      "forMs": 11042,
      "node": "peer 1",
      "keepsState": true
    },
    {
      "kind": "cut",
      "atMs": 3333,
      "forMs": 9634,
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
      "atMs": 3233,
      "forMs": 3516,
      "node": "peer 2",
      "keepsState": false,
      "death": "ended"
    }
  ]
}
