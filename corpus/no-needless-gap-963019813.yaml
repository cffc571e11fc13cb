# no-needless-gap: a subscriber that had been frozen took a silent successor for the author, and asked no holder
{
  "rng": 963019813,
  "transport": "tcp",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 5,
  "forMs": 21400,
  "joinMs": 0,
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
  "limits": {
    "announcedStreamsMax": 1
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
  "lan": null,
  "churn": null,
  "files": null,
  "agent": {
    "topics": 1,
    "callIntervalMs": [
      10,
      4000
    ],
    "largeBytes": 0,
    "burstMax": 3,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "subscriptions": {
      "rooms": 2,
      "publishIntervalMs": 600,
      "changeIntervalMs": 60000,
      "unused": 0,
      "patterns": false,
      "redisClients": 0,
      "history": false
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "job",
      "atMs": 4893,
      "keepsState": false,
      "moves": false,
      "node": "peer 4",
      "runs": 4
    },
    {
      "kind": "deploy",
      "atMs": 11255,
      "keepsState": false,
      "moves": false,
      "nodes": [
        "peer 5",
        "peer 1",
        "peer 2"
      ]
    },
    {
      "kind": "stop",
      "atMs": 4000,
      "forMs": 12094,
      "node": "peer 3"
    },
    {
      "kind": "stop",
      "atMs": 15994,
      "forMs": 4406,
      "node": "peer 5"
    }
  ]
}
