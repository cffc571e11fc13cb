# no-flapping: with `lan`, a firewall alone does not make a member suspect
# after 10.402 s at peer 2 (10.137.0.2:7000), peer 1 (10.78.0.1:7000): it reports suspect for peer-1 at 10.78.0.1:7000
{
  "rng": 992003603,
  "transport": "tls",
  "overlay": "ranked",
  "seeds": 0,
  "peers": 2,
  "forMs": 14128,
  "joinMs": 0,
  "talkers": null,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 13000,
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
      "forMs": 28256,
      "node": "peer 1"
    },
    {
      "kind": "disconnect",
      "atMs": 6994,
      "node": "peer 1",
      "other": "peer 2",
      "isHeardByBoth": false
    }
  ]
}
