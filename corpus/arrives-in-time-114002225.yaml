# arrives-in-time: a message of a running author arrives within 3 seconds, or within 15 seconds after the faults on its route have ended
# after 20.745 s at peer 3 (127.0.0.1:6003), peer 1 (127.0.0.1:6001): the program waits from 8138 ms on for over 4000 ms for message 287 (dc13a13ae4bb893f) of 127.0.0.1:6001 on topic-2, although nothing has hindered it
{
  "rng": 114002225,
  "transport": "tcp",
  "overlay": "ranked",
  "graph": "line",
  "seeds": 0,
  "peers": 4,
  "forMs": 18745,
  "joinMs": 2371,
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
    "streamWindowBytes": 14225,
    "readerBytesMax": 7113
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
    "topics": 3,
    "callIntervalMs": 500,
    "largeBytes": 0,
    "burstMax": 1,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "readers": {
      "count": 2,
      "workMs": [
        1,
        20
      ],
      "publish": true,
      "memoryBytes": 1000000
    },
    "requests": true,
    "settings": {
      "retentionBytes": 65536,
      "messageRate": 10000000
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "narrow",
      "atMs": 5678,
      "forMs": 13067,
      "node": "peer 4",
      "bytesPerSecond": 16000
    }
  ]
}
