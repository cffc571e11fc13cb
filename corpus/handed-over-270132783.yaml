# handed-over: what a peer has accepted before it closes reaches a member that stays, or the peer reports the loss
# after 139.474 s at peer 1 (10.114.0.1:7000), peer 4 (10.244.0.4:7000): the program has neither message 2 (84768ddee659efea) of 10.244.0.4:7000 nor a gap for it
{
  "rng": 270132783,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 4,
  "forMs": 9474,
  "joinMs": 2296,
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
      1895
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
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "job",
      "atMs": 5574,
      "keepsState": false,
      "moves": true,
      "node": "peer 4",
      "runs": 1
    },
    {
      "kind": "close",
      "atMs": 5601,
      "keepsState": false,
      "moves": true,
      "forMs": 258,
      "nodes": [
        "peer 4",
        "peer 2",
        "peer 3"
      ]
    }
  ]
}
