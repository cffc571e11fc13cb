# no-flapping: a peer asked for a firewalled member while it had no neighbor, and then suspected it
{
  "rng": 963004530,
  "transport": "tls",
  "overlay": "ranked",
  "seeds": 0,
  "peers": 5,
  "forMs": 4015,
  "joinMs": 0,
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
    "network": "shop",
    "dnsDelayMs": [
      0,
      100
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
      "forMs": 32118,
      "node": "peer 2"
    }
  ]
}
