# handed-over: what a peer has accepted before it closes reaches a member that stays, or the peer reports the loss
# after 147.658 s at peer 1 (10.252.0.1:7000), peer 2 (10.162.0.2:7000): it has neither message 1 (a44469b451483562) of 10.162.0.2:7000 nor a gap for it
{
  "rng": 1300385,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 3,
  "forMs": 26658,
  "joinMs": 0,
  "talkers": 0,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 4000,
    "strikesMax": 3,
    "neighborsMin": 3,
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
      2666
    ],
    "largeBytes": 0,
    "burstMax": 1,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "settings": {
      "retentionMs": 3326
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "crash",
      "atMs": 23846,
      "forMs": 19536,
      "node": "peer 3",
      "keepsState": false,
      "death": "ended"
    },
    {
      "kind": "leave",
      "atMs": 26248,
      "forMs": 381,
      "node": "peer 2",
      "keepsState": true
    },
    {
      "kind": "cut",
      "atMs": 1588,
      "forMs": 34811,
      "from": [
        "peer 2",
        "peer 3"
      ],
      "to": [
        "peer 1"
      ],
      "isOneWay": false
    }
  ]
}
