# closes-in-time: a liar's own lies kept it from handing over, and the checker blamed its close
{
  "rng": 983006422,
  "transport": "tcp",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 5,
  "forMs": 7901,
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
    "callIntervalMs": [
      10,
      1580
    ],
    "largeBytes": 0,
    "burstMax": 0,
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
      "atMs": 1983,
      "forMs": 143,
      "node": "peer 4",
      "keepsState": false,
      "death": "reset"
    },
    {
      "kind": "job",
      "atMs": 4001,
      "keepsState": true,
      "moves": false,
      "node": "peer 1",
      "runs": 5
    }
  ]
}
