# After a freeze, a peer reads a request without the tag from a neighbor that has given up. It must
# not take that neighbor for a classic program and close without a handover.
{
  "rng": 320,
  "transport": "tcp",
  "overlay": "ranked",
  "seeds": 1,
  "peers": 3,
  "forMs": 13411,
  "joinMs": 1740,
  "talkers": 0,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 1000,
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
  "lan": null,
  "churn": null,
  "files": null,
  "agent": {
    "topics": 1,
    "callIntervalMs": [
      10,
      2682
    ],
    "largeBytes": 0,
    "burstMax": 0,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "stop",
      "atMs": 502,
      "forMs": 6543,
      "node": "peer 1"
    },
    {
      "kind": "disconnect",
      "atMs": 711,
      "node": "peer 2",
      "other": "peer 1",
      "isHeardByBoth": true
    },
    {
      "kind": "job",
      "atMs": 4853,
      "keepsState": true,
      "moves": false,
      "node": "peer 1",
      "runs": 1
    }
  ]
}
