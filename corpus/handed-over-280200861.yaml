# handed-over: what a peer has accepted before it closes reaches a member that stays, or the peer reports the loss
# after 142.546 s at peer 1 (10.192.0.1:7000), peer 3 (10.48.0.3:7000): the program has neither message 2 (4d2c61d68617836d) of 10.48.0.3:7000 nor a gap for it
{
  "rng": 280200861,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 3,
  "forMs": 12546,
  "joinMs": 0,
  "talkers": null,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 13000,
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
    "dnsDelayMs": 0
  },
  "churn": null,
  "files": null,
  "agent": {
    "topics": 1,
    "callIntervalMs": [
      10,
      2509
    ],
    "largeBytes": 0,
    "burstMax": 0,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "settings": {
      "retentionMs": 1764
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "leave",
      "atMs": 8179,
      "forMs": 2562,
      "node": "peer 2",
      "keepsState": false,
      "moves": false
    },
    {
      "kind": "cut",
      "atMs": 3453,
      "forMs": 9093,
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
      "atMs": 3553,
      "keepsState": false,
      "moves": true,
      "node": "peer 3",
      "runs": 1
    }
  ]
}
