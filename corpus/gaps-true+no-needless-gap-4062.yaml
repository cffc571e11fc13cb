# This plan passes only through a change in the timing of the pacer, so its cause may remain.
# A gap is needless, and vaguer than it needs to be. The cause is unknown.
{
  "rng": 4062,
  "transport": "tcp",
  "overlay": "ranked",
  "graph": "line",
  "seeds": 0,
  "peers": 10,
  "forMs": 19683,
  "joinMs": 0,
  "talkers": 0,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 4000,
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
      9841
    ],
    "largeBytes": 0,
    "burstMax": 0,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "subscriptions": {
      "rooms": 12,
      "publishIntervalMs": 263,
      "changeIntervalMs": [
        10,
        394
      ],
      "unused": 0.3,
      "patterns": true,
      "redisClients": 2,
      "history": false
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "disconnect",
      "atMs": 13214,
      "node": "peer 6",
      "other": "peer 7",
      "isHeardByBoth": true
    },
    {
      "kind": "crash",
      "atMs": 11023,
      "forMs": 249,
      "node": "peer 6",
      "keepsState": true,
      "death": "ended"
    }
  ]
}
