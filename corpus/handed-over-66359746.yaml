# handed-over: what a peer has accepted before it closes reaches a member that stays, or the peer reports the loss
# after 141.637 s at peer 3 (127.0.0.1:6003), peer 1 (127.0.0.1:6001): the program has neither message 2 (4cc87f78c1e9aa17) of 127.0.0.1:6001 nor a gap for it
{
  "rng": 66359746,
  "transport": "tcp",
  "overlay": "ranked",
  "graph": "line",
  "seeds": 0,
  "peers": 4,
  "forMs": 19637,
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
    "callIntervalMs": [
      3977,
      4477
    ],
    "largeBytes": 0,
    "burstMax": 25,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "settings": {
      "retentionMs": 3997
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "cut",
      "atMs": 3477,
      "forMs": 16160,
      "from": [
        "peer 3"
      ],
      "to": [
        "peer 1",
        "peer 2",
        "peer 4"
      ],
      "isOneWay": false
    },
    {
      "kind": "crash",
      "atMs": 5477,
      "forMs": null,
      "node": "peer 2",
      "keepsState": false,
      "death": "silent"
    },
    {
      "kind": "close",
      "atMs": 13557,
      "keepsState": false,
      "forMs": null,
      "nodes": [
        "peer 1"
      ]
    }
  ]
}
