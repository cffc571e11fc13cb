# ready-means-caught-up: a new peer is ready only with the entries that all ready peers had at its start, unless it has warned or knows none of them; in the end, all connected peers are ready
# after 7.380 s at peer 3 (127.0.0.1:6003): it is ready without the writes 14,3,9
{
  "rng": 1201983,
  "transport": "tcp",
  "overlay": "ranked",
  "graph": "line",
  "seeds": 0,
  "peers": 3,
  "forMs": 14098,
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
  "agent": null,
  "maps": {
    "keys": 20,
    "callIntervalMs": [
      10,
      2820
    ],
    "dataDir": true
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "crash",
      "atMs": 3856,
      "forMs": 1536,
      "node": "peer 3",
      "keepsState": false,
      "death": "ended"
    },
    {
      "kind": "leave",
      "atMs": 4995,
      "forMs": 1113,
      "node": "peer 2",
      "keepsState": false
    },
    {
      "kind": "cut",
      "atMs": 5354,
      "forMs": 6744,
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
      "kind": "crash",
      "atMs": 7354,
      "forMs": 100,
      "node": "peer 2",
      "keepsState": false,
      "death": "ended"
    }
  ]
}
