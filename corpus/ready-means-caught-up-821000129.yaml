# A restarted member of a mesh has no contact, but dials a member that its store remembers.
{
  "rng": 821000129,
  "transport": "tls",
  "overlay": "mesh",
  "isClosed": true,
  "seeds": 0,
  "peers": 2,
  "forMs": 4831,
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
      1500
    ],
    "dataDir": false
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "job",
      "atMs": 3884,
      "keepsState": true,
      "moves": false,
      "node": "peer 1",
      "runs": 3
    }
  ]
}
