# members-agree: a full member list refused a record, and did not ask for it again when it had room
{
  "rng": 982004397,
  "transport": "tls",
  "overlay": "ranked",
  "seeds": 0,
  "peers": 4,
  "forMs": 27316,
  "joinMs": 6397,
  "talkers": null,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 13000,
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
    "dnsDelayMs": [
      0,
      20000
    ]
  },
  "churn": null,
  "files": null,
  "agent": null,
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "crash",
      "atMs": 13034,
      "forMs": 369,
      "node": "peer 3",
      "keepsState": false,
      "moves": true,
      "death": "silent"
    },
    {
      "kind": "crash",
      "atMs": 15850,
      "forMs": 692,
      "node": "peer 3",
      "keepsState": false,
      "moves": true,
      "death": "silent"
    },
    {
      "kind": "crash",
      "atMs": 14629,
      "forMs": 637,
      "node": "peer 3",
      "keepsState": false,
      "moves": true,
      "death": "silent"
    },
    {
      "kind": "firewall",
      "atMs": 20420,
      "forMs": 27316,
      "node": "peer 2"
    },
    {
      "kind": "rotate",
      "atMs": 24737,
      "forMs": 27054
    },
    {
      "kind": "stranger",
      "atMs": 3804,
      "has": "other-secret"
    }
  ]
}
