# last-event-true: with `lan`, the last event about each name says whether that member runs
# after 6.735 s at peer 3 (10.184.0.5:7000), peer 3 (10.184.0.5:7000): it reports dead for peer-3 at 10.18.0.4:7000, which has moved
{
  "rng": 79,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 3,
  "forMs": 6610,
  "joinMs": 0,
  "talkers": 0,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 1000,
    "strikesMax": 3,
    "neighborsMin": 3,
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
    "dnsDelayMs": 0
  },
  "churn": null,
  "files": null,
  "agent": {
    "topics": 3,
    "callIntervalMs": [
      10,
      2644
    ],
    "largeBytes": 0,
    "burstMax": 3,
    "validators": 0,
    "old": 0.3,
    "busyMs": 3363,
    "requests": true,
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "slow",
      "atMs": 2335,
      "forMs": 14004,
      "node": "peer 3",
      "paceMs": 29
    },
    {
      "kind": "weather",
      "atMs": 537,
      "forMs": 22676,
      "loss": 0.2514281923877253
    },
    {
      "kind": "leave",
      "atMs": 1121,
      "forMs": 2369,
      "node": "peer 2",
      "keepsState": true
    },
    {
      "kind": "weather",
      "atMs": 4046,
      "forMs": 7827,
      "loss": 0.1832183415258479
    },
    {
      "kind": "clock",
      "atMs": 2144,
      "node": "peer 3",
      "jumpMs": 0,
      "rate": 1.0234838490633131
    },
    {
      "kind": "clock",
      "atMs": 5016,
      "node": "peer 3",
      "jumpMs": 0,
      "rate": 1.0379268723456814
    },
    {
      "kind": "weather",
      "atMs": 5224,
      "forMs": 252,
      "loss": 0.04062378661934287
    },
    {
      "kind": "weather",
      "atMs": 1548,
      "forMs": 1271,
      "reordering": 0.24120175496122676,
      "lateMs": [
        1,
        227
      ]
    },
    {
      "kind": "cut",
      "atMs": 4496,
      "forMs": 3185,
      "from": [
        "peer 1",
        "peer 3"
      ],
      "to": [
        "peer 2"
      ],
      "isOneWay": false
    },
    {
      "kind": "cut",
      "atMs": 3726,
      "forMs": 9494,
      "from": [
        "peer 1"
      ],
      "to": [
        "peer 2",
        "peer 3"
      ],
      "isOneWay": false
    },
    {
      "kind": "job",
      "atMs": 3826,
      "keepsState": false,
      "moves": true,
      "node": "peer 3",
      "runs": 3
    }
  ]
}
