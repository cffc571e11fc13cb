# connected: all running peers form one network; on a fixed graph, running neighbors are connected; in a mesh, each peer has exactly the others as neighbors
# after 430.076 s at peer 1 (127.0.0.1:6001), peer 2 (127.0.0.1:6002), peer 5 (127.0.0.1:6005), peer 4 (127.0.0.1:6004), peer 3 (127.0.0.1:6003): 0 neighbors are dead, and 4 running peers are missing
{
  "rng": 992006066,
  "transport": "tls",
  "overlay": "mesh",
  "isClosed": false,
  "seeds": 0,
  "peers": 5,
  "forMs": 76,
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
  "agent": null,
  "maps": {
    "keys": 3,
    "callIntervalMs": [
      10,
      973
    ],
    "dataDir": true
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "leave",
      "atMs": 41,
      "forMs": 198,
      "node": "peer 2",
      "keepsState": false
    }
  ]
}
