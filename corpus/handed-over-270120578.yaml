# handed-over: what a peer has accepted before it closes reaches a member that stays, or the peer reports the loss
# after 8.889 s at peer 1 (127.0.0.1:6001): no other peer has the writes 4,3,6
{
  "rng": 270120578,
  "transport": "tcp",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 2,
  "forMs": 14960,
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
    "keys": 20,
    "callIntervalMs": [
      10,
      5984
    ],
    "dataDir": true
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "cut",
      "atMs": 4919,
      "forMs": 25000,
      "from": [
        "peer 1"
      ],
      "to": [
        "peer 2"
      ],
      "isOneWay": false
    },
    {
      "kind": "job",
      "atMs": 5019,
      "keepsState": true,
      "moves": false,
      "node": "peer 1",
      "runs": 1
    }
  ]
}
