# members-agree: a full member list forgot members that had just ended, and their old claims circled forever
{
  "rng": 964002473,
  "transport": "tls",
  "overlay": "ranked",
  "seeds": 0,
  "peers": 4,
  "forMs": 7422,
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
    "mapTombstonesMax": 2,
    "memberPeersMax": 5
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
    "keys": 20,
    "callIntervalMs": [
      10,
      1484
    ],
    "dataDir": true
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "cut",
      "atMs": 3135,
      "forMs": 37229,
      "from": [
        "peer 1",
        "peer 2"
      ],
      "to": [
        "peer 3",
        "peer 4"
      ],
      "isOneWay": false
    },
    {
      "kind": "job",
      "atMs": 3522,
      "keepsState": false,
      "moves": true,
      "node": "peer 4",
      "runs": 5
    }
  ]
}
