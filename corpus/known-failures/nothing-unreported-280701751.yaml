# nothing-unreported: in the end, a subscriber has each message that a connected peer has, or a gap for it
# after 140.939 s at peer 2 (127.0.0.1:6002), peer 4 (127.0.0.1:6004): the program has neither message 20 (bbb16517acbf8db7) of 127.0.0.1:6004 nor a gap for it
{
  "rng": 280701751,
  "transport": "tls",
  "overlay": "mesh",
  "isClosed": false,
  "seeds": 0,
  "peers": 5,
  "forMs": 7939,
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
    "topics": 2,
    "callIntervalMs": [
      10,
      1588
    ],
    "largeBytes": [
      0,
      2000
    ],
    "burstMax": 3,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "lie": "claims",
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "crash",
      "atMs": 7494,
      "forMs": 2630,
      "node": "peer 4",
      "keepsState": false,
      "death": "ended"
    },
    {
      "kind": "job",
      "atMs": 4039,
      "keepsState": true,
      "moves": false,
      "node": "peer 5",
      "runs": 2
    }
  ]
}
