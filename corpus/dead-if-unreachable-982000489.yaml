# dead-if-unreachable: a peer without neighbors could not dial a member behind a firewall, and the checker blamed it
{
  "rng": 982000489,
  "transport": "tls",
  "overlay": "ranked",
  "seeds": 0,
  "peers": 3,
  "forMs": 18942,
  "joinMs": 5405,
  "talkers": null,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 13000,
    "strikesMax": 3,
    "neighborsMin": 2,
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
      "kind": "leave",
      "atMs": 10637,
      "forMs": 13458,
      "node": "peer 3",
      "keepsState": false,
      "moves": true
    },
    {
      "kind": "firewall",
      "atMs": 2939,
      "forMs": 37883,
      "node": "peer 2"
    }
  ]
}
