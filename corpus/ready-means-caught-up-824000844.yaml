# Five restarted peers form a chain, so the last is four hops from the nearest member with the maps.
{
  "rng": 824000844,
  "transport": "tls",
  "overlay": "ranked",
  "seeds": 0,
  "peers": 8,
  "forMs": 19125,
  "joinMs": 6426,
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
  "limits": {
    "mapTombstonesMax": 1,
    "mapEntriesMax": 5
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
    "keys": 200,
    "callIntervalMs": [
      10,
      300
    ],
    "dataDir": false
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "stop",
      "atMs": 10297,
      "forMs": 960,
      "node": "peer 5"
    },
    {
      "kind": "job",
      "atMs": 10301,
      "keepsState": false,
      "moves": false,
      "node": "peer 5",
      "runs": 3
    },
    {
      "kind": "close",
      "atMs": 10264,
      "keepsState": false,
      "moves": false,
      "forMs": 1841,
      "nodes": [
        "peer 2",
        "peer 8",
        "peer 3",
        "peer 6",
        "peer 4"
      ]
    },
    {
      "kind": "cut",
      "atMs": 10309,
      "forMs": 8422,
      "from": [
        "peer 8",
        "peer 2",
        "peer 6",
        "peer 7",
        "peer 3",
        "peer 4"
      ],
      "to": [
        "peer 5",
        "peer 1"
      ],
      "isOneWay": false
    }
  ]
}
