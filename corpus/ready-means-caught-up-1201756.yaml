# ready-means-caught-up: a new peer is ready only with the entries that all ready peers had at its start, unless it has warned or knows none of them; in the end, all connected peers are ready
# after 9.193 s at peer 1 (10.145.0.7:7000): it is ready without the writes 0
{
  "rng": 1201756,
  "transport": "tls",
  "overlay": "ranked",
  "seeds": 0,
  "peers": 6,
  "forMs": 11576,
  "joinMs": 9159,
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
      5000
    ]
  },
  "churn": null,
  "files": null,
  "agent": null,
  "maps": {
    "keys": 20,
    "callIntervalMs": [
      10,
      4630
    ],
    "dataDir": false
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "crash",
      "atMs": 4231,
      "forMs": 4007,
      "node": "peer 1",
      "keepsState": false,
      "moves": true,
      "death": "silent"
    },
    {
      "kind": "rotate",
      "atMs": 1591,
      "forMs": 5812
    }
  ]
}
