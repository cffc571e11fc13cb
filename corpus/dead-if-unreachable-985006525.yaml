# dead-if-unreachable: with `lan`, a member is reported dead only if it was unreachable
# after 21.338 s at peer 1 (10.224.0.1:7000), peer 2 (10.55.0.2:7000): it reports dead for peer-2 at 10.55.0.2:7000
{
  "rng": 985006525,
  "transport": "tls",
  "overlay": "ranked",
  "seeds": 0,
  "peers": 4,
  "forMs": 42033,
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
      "kind": "stop",
      "atMs": 19917,
      "forMs": 5000,
      "node": "peer 2"
    },
    {
      "kind": "stop",
      "atMs": 7838,
      "forMs": 5000,
      "node": "peer 1"
    },
    {
      "kind": "firewall",
      "atMs": 0,
      "forMs": 42033,
      "node": "peer 2"
    },
    {
      "kind": "crash",
      "atMs": 10175,
      "forMs": 469,
      "node": "peer 2",
      "keepsState": false,
      "death": "ended"
    }
  ]
}
