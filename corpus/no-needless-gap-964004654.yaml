# no-needless-gap: the wait for a cut-off heir used up the time for its copy
{
  "rng": 964004654,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 3,
  "forMs": 14557,
  "joinMs": 6765,
  "talkers": null,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 1000,
    "strikesMax": 3,
    "neighborsMin": 2,
    "neighborsMax": 512,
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
  "lan": {
    "isMesh": true,
    "network": "shop",
    "dnsDelayMs": [
      0,
      20000
    ]
  },
  "churn": null,
  "files": null,
  "agent": {
    "topics": 2,
    "callIntervalMs": [
      10,
      2911
    ],
    "largeBytes": 0,
    "burstMax": 0,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "crash",
      "atMs": 10057,
      "forMs": 100,
      "node": "peer 3",
      "keepsState": false,
      "death": "ended"
    },
    {
      "kind": "cut",
      "atMs": 10557,
      "forMs": 4000,
      "from": [
        "peer 1"
      ],
      "to": [
        "peer 3"
      ],
      "isOneWay": false
    },
    {
      "kind": "job",
      "atMs": 10657,
      "keepsState": true,
      "moves": false,
      "node": "peer 1",
      "runs": 1
    }
  ]
}
