# ready-means-caught-up: a contact had connected for a moment, so a newcomer no longer waited for its maps
{
  "rng": 982002721,
  "transport": "tls",
  "overlay": "mesh",
  "isClosed": true,
  "seeds": 0,
  "peers": 4,
  "forMs": 14429,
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
    "framePartBytesMax": 100,
    "streamWindowBytes": 1000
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
  "agent": null,
  "maps": {
    "keys": 20,
    "callIntervalMs": [
      10,
      721
    ],
    "dataDir": true
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "leave",
      "atMs": 10053,
      "forMs": 494,
      "node": "peer 3",
      "keepsState": false
    },
    {
      "kind": "weather",
      "atMs": 10401,
      "forMs": 957,
      "reordering": 0.37092382485316117,
      "lateMs": [
        1,
        140
      ]
    },
    {
      "kind": "crash",
      "atMs": 8144,
      "forMs": null,
      "node": "peer 1",
      "keepsState": true,
      "death": "silent"
    },
    {
      "kind": "crash",
      "atMs": 1060,
      "forMs": 1448,
      "node": "peer 4",
      "keepsState": true,
      "death": "silent"
    },
    {
      "kind": "crash",
      "atMs": 8437,
      "forMs": 11027,
      "node": "peer 4",
      "keepsState": false,
      "death": "reset"
    },
    {
      "kind": "disconnect",
      "atMs": 7565,
      "node": "peer 2",
      "other": "peer 1",
      "isHeardByBoth": true
    },
    {
      "kind": "clock",
      "atMs": 6849,
      "node": "peer 1",
      "jumpMs": -167736,
      "rate": 1.0439695650075187
    },
    {
      "kind": "slow",
      "atMs": 6320,
      "forMs": 30613,
      "node": "peer 2",
      "paceMs": 28
    },
    {
      "kind": "cut",
      "atMs": 10484,
      "forMs": 14429,
      "from": [
        "peer 2"
      ],
      "to": [
        "peer 3",
        "peer 1",
        "peer 4"
      ],
      "isOneWay": false
    }
  ]
}
