# connected: all running peers form one network; on a fixed graph, running neighbors are connected; in a mesh, each peer has exactly the others as neighbors
# after 440.439 s at peer 7 (127.0.0.1:6007), peer 3 (127.0.0.1:6003): 0 neighbors are dead, and 1 running peers are missing
{
  "rng": 114300814,
  "transport": "tcp",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 10,
  "forMs": 10439,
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
      2088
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
      "kind": "cut",
      "atMs": 5951,
      "forMs": 93174,
      "from": [
        "peer 3",
        "peer 10"
      ],
      "to": [
        "peer 7",
        "peer 4",
        "peer 6",
        "peer 9",
        "peer 2",
        "peer 8",
        "peer 5",
        "peer 1"
      ],
      "isOneWay": false
    },
    {
      "kind": "crash",
      "atMs": 7301,
      "forMs": 218,
      "node": "peer 7",
      "keepsState": false,
      "death": "ended"
    },
    {
      "kind": "crash",
      "atMs": 5939,
      "forMs": 100,
      "node": "peer 3",
      "keepsState": false,
      "death": "ended"
    }
  ]
}
