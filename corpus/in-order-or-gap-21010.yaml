# A subscription has begun in a stream that the peer then forgets and opens again.
{
  "rng": 21010,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 12,
  "forMs": 12688,
  "joinMs": 0,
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
    "streamsMax": 2,
    "forgottenStreamsMax": 4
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
      2538
    ],
    "largeBytes": [
      0,
      2000
    ],
    "burstMax": 10,
    "validators": 0,
    "old": 0.3,
    "busyMs": 5579,
    "requests": true,
    "subscriptions": {
      "rooms": 4,
      "publishIntervalMs": 85,
      "changeIntervalMs": [
        10,
        127
      ],
      "unused": 0,
      "patterns": true,
      "redisClients": 2,
      "history": false
    },
    "settings": {
      "retentionMs": 1170
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "stop",
      "atMs": 795,
      "forMs": 8748,
      "node": "peer 8"
    },
    {
      "kind": "weather",
      "atMs": 6694,
      "forMs": 612,
      "reordering": 0.0990507355745412,
      "lateMs": [
        1,
        100
      ]
    },
    {
      "kind": "crash",
      "atMs": 86,
      "forMs": 20211,
      "node": "peer 7",
      "keepsState": false,
      "death": "reset"
    },
    {
      "kind": "cut",
      "atMs": 295,
      "forMs": 1526,
      "from": [
        "peer 8",
        "peer 7",
        "peer 11",
        "peer 2",
        "peer 3",
        "peer 12",
        "peer 4",
        "peer 10",
        "peer 9",
        "peer 1",
        "peer 6"
      ],
      "to": [
        "peer 5"
      ],
      "isOneWay": true
    },
    {
      "kind": "cut",
      "atMs": 2543,
      "forMs": 16695,
      "from": [
        "peer 4",
        "peer 12",
        "peer 11",
        "peer 3",
        "peer 5"
      ],
      "to": [
        "peer 8",
        "peer 7",
        "peer 10",
        "peer 1",
        "peer 2",
        "peer 6",
        "peer 9"
      ],
      "isOneWay": false
    },
    {
      "kind": "slow",
      "atMs": 6568,
      "forMs": 3243,
      "node": "peer 12",
      "paceMs": 24
    },
    {
      "kind": "slow",
      "atMs": 4481,
      "forMs": 1304,
      "node": "peer 1",
      "paceMs": 24
    },
    {
      "kind": "crash",
      "atMs": 7031,
      "forMs": 43206,
      "node": "peer 4",
      "keepsState": true,
      "death": "ended"
    },
    {
      "kind": "crash",
      "atMs": 1735,
      "forMs": 46762,
      "node": "peer 10",
      "keepsState": false,
      "death": "silent"
    },
    {
      "kind": "stop",
      "atMs": 6811,
      "forMs": 74476,
      "node": "peer 10"
    },
    {
      "kind": "disconnect",
      "atMs": 7851,
      "node": "peer 1",
      "other": "peer 12",
      "isHeardByBoth": true
    },
    {
      "kind": "cut",
      "atMs": 4457,
      "forMs": 8231,
      "from": [
        "peer 3"
      ],
      "to": [
        "peer 1",
        "peer 2",
        "peer 4",
        "peer 5",
        "peer 6",
        "peer 7",
        "peer 8",
        "peer 9",
        "peer 10",
        "peer 11",
        "peer 12"
      ],
      "isOneWay": false
    },
    {
      "kind": "job",
      "atMs": 4557,
      "keepsState": false,
      "moves": false,
      "node": "peer 1",
      "runs": 2
    }
  ]
}
