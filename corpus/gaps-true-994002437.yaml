# gaps-true: a gap counts only the subscriber's topics and no messages from before its start, and is vague only if the peer cannot know better; it disconnects only clients that it can concern
# after 31.515 s at peer 1 (10.254.0.7:7000): {"author":"","missed":0,"reason":"expired","exact":false,"topics":{},"unknown":true} comes although no table has overflowed
{
  "rng": 994002437,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 3,
  "forMs": 44245,
  "joinMs": 4185,
  "talkers": null,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 13000,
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
    "isMesh": true,
    "dnsDelayMs": [
      0,
      100
    ]
  },
  "churn": null,
  "files": null,
  "agent": {
    "topics": 2,
    "callIntervalMs": 1000,
    "largeBytes": 0,
    "burstMax": 0,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "leave",
      "atMs": 22512,
      "forMs": 4930,
      "node": "peer 2",
      "keepsState": false,
      "moves": true
    },
    {
      "kind": "stranger",
      "atMs": 23365,
      "has": "no-secret",
      "node": "peer 2"
    },
    {
      "kind": "crash",
      "atMs": 1786,
      "forMs": 6504,
      "node": "peer 2",
      "keepsState": false,
      "moves": true,
      "death": "silent"
    },
    {
      "kind": "crash",
      "atMs": 25181,
      "forMs": 2252,
      "node": "peer 1",
      "keepsState": false,
      "moves": true,
      "death": "silent"
    },
    {
      "kind": "clock",
      "atMs": 29223,
      "node": "peer 2",
      "jumpMs": 86400000,
      "forMs": 4104,
      "rate": 1
    },
    {
      "kind": "stranger",
      "atMs": 9514,
      "has": "no-secret"
    },
    {
      "kind": "leave",
      "atMs": 10210,
      "forMs": 199,
      "node": "peer 2",
      "keepsState": true
    },
    {
      "kind": "weather",
      "atMs": 3703,
      "forMs": 2156,
      "latencyMs": {
        "kind": "lognormal",
        "median": 103,
        "sigma": 0.7
      }
    }
  ]
}
