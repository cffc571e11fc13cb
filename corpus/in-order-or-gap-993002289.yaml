# in-order-or-gap: a subscriber gets an author's messages in order, and a gap in place of those that it misses
# after 16.400 s at peer 3 (127.0.0.1:6003), peer 2 (127.0.0.1:6002): message 86 (ecc4f1a959bebb89) of 127.0.0.1:6002 on final reaches the program without message 54 (8613b0a4a9c649b8) of 127.0.0.1:6002
{
  "rng": 993002289,
  "transport": "tcp",
  "overlay": "ranked",
  "seeds": 1,
  "peers": 4,
  "forMs": 14889,
  "joinMs": 64,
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
  "limits": {
    "forgottenStreamsMax": 1,
    "streamsMax": 2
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
  "lan": null,
  "churn": null,
  "files": null,
  "agent": {
    "topics": 1,
    "callIntervalMs": [
      10,
      2978
    ],
    "largeBytes": 0,
    "burstMax": 100,
    "validators": 0,
    "old": 0.3,
    "busyMs": 0,
    "requests": true,
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "cut",
      "atMs": 5046,
      "forMs": 9843,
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
      "kind": "job",
      "atMs": 5146,
      "keepsState": false,
      "moves": false,
      "node": "peer 4",
      "runs": 4
    }
  ]
}
