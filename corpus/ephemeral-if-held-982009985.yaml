# ephemeral-if-held: a holder had forgotten its own deletion, which then beat its next write at the other peers
{
  "rng": 982009985,
  "transport": "tls",
  "overlay": "ranked",
  "seeds": 0,
  "peers": 4,
  "forMs": 8394,
  "joinMs": 0,
  "talkers": 0,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 4000,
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
    "mapTombstonesMax": 2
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
    "dnsDelayMs": 0
  },
  "churn": null,
  "files": null,
  "agent": null,
  "maps": {
    "keys": 3,
    "callIntervalMs": [
      10,
      420
    ],
    "dataDir": false
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "clock",
      "atMs": 0,
      "node": "peer 2",
      "jumpMs": 120000,
      "forMs": 8394,
      "rate": 1
    },
    {
      "kind": "cut",
      "atMs": 3577,
      "forMs": 8394,
      "from": [
        "peer 2",
        "peer 1"
      ],
      "to": [
        "peer 3",
        "peer 4"
      ],
      "isOneWay": false
    }
  ]
}
