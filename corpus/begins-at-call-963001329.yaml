# begins-at-call: a flooded line that had waited for a frozen peer counted as new
{
  "rng": 963001329,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 4,
  "forMs": 5853,
  "joinMs": 1472,
  "talkers": 0,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 1000,
    "strikesMax": 3,
    "neighborsMin": 2,
    "neighborsMax": 512,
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
    "streamWindowBytes": 3073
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
    "isMesh": true,
    "dnsDelayMs": 0
  },
  "churn": null,
  "files": null,
  "agent": {
    "topics": 1,
    "callIntervalMs": [
      10,
      1463
    ],
    "largeBytes": 0,
    "burstMax": 0,
    "validators": 0,
    "old": 0.3,
    "busyMs": 0,
    "subscriptions": {
      "rooms": 1,
      "publishIntervalMs": 15,
      "changeIntervalMs": [
        10,
        59
      ],
      "unused": 0.3,
      "patterns": false,
      "redisClients": 1,
      "history": false
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "stop",
      "atMs": 3355,
      "forMs": 21385,
      "node": "peer 2"
    },
    {
      "kind": "leave",
      "atMs": 1040,
      "forMs": 1385,
      "node": "peer 1",
      "keepsState": true
    },
    {
      "kind": "leave",
      "atMs": 2457,
      "forMs": 6288,
      "node": "peer 3",
      "keepsState": false
    },
    {
      "kind": "disconnect",
      "atMs": 616,
      "node": "peer 1",
      "other": "peer 2",
      "isHeardByBoth": false
    },
    {
      "kind": "slow",
      "atMs": 2473,
      "forMs": 238,
      "node": "peer 1",
      "paceMs": 1
    }
  ]
}
