# nothing-unreported: in the end, a subscriber has each message that a connected peer has, or a gap for it
# after 140.776 s at peer 1 (10.200.0.1:7000), peer 3 (10.145.0.6:7000): the program has neither message 2 (84768ddee659efea) of 10.211.0.3:7000 on topic-1 nor a gap for it
{
  "rng": 7101845,
  "transport": "tls",
  "overlay": "ranked",
  "seeds": 0,
  "peers": 3,
  "forMs": 19776,
  "joinMs": 5682,
  "talkers": null,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 1000,
    "strikesMax": 3,
    "neighborsMin": 3,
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
    "streamsMax": 2,
    "announcedStreamsMax": 1,
    "pastSpansMax": 1,
    "batchMessagesMax": 3,
    "countedAuthorsMax": 1,
    "mapIdleWritersMax": 3,
    "sendBufferBytes": 5736,
    "answerConnectionsMax": 4,
    "forgottenStreamsMax": 2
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
    "isMesh": false,
    "dnsDelayMs": [
      0,
      100
    ]
  },
  "churn": null,
  "files": null,
  "agent": {
    "topics": 2,
    "callIntervalMs": [
      10,
      3955
    ],
    "largeBytes": [
      0,
      2000
    ],
    "burstMax": 0,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "settings": {
      "retentionMs": 1268
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "cut",
      "atMs": 10654,
      "forMs": 9122,
      "from": [
        "peer 1"
      ],
      "to": [
        "peer 2",
        "peer 3"
      ],
      "isOneWay": false
    },
    {
      "kind": "job",
      "atMs": 10754,
      "keepsState": false,
      "moves": true,
      "node": "peer 3",
      "runs": 4
    }
  ]
}
