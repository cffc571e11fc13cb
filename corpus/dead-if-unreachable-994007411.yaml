# dead-if-unreachable: with `lan`, a member is reported dead only if it was unreachable
# after 14.123 s at peer 3 (10.228.0.3:7000), peer 1 (10.46.0.1:7000): it reports dead for peer-1 at 10.46.0.1:7000
{
  "rng": 994007411,
  "transport": "tls",
  "overlay": "ranked",
  "seeds": 0,
  "peers": 4,
  "forMs": 8364,
  "joinMs": 0,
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
    "network": "shop",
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
      "kind": "firewall",
      "atMs": 0,
      "forMs": 39265,
      "node": "peer 1"
    },
    {
      "kind": "job",
      "atMs": 4464,
      "keepsState": false,
      "moves": false,
      "node": "peer 4",
      "runs": 2
    }
  ]
}
