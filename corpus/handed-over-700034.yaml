# handed-over: what a peer has accepted before it closes reaches a member that stays, or the peer reports the loss
# after 130.611 s at peer 7 (127.0.0.1:6007), peer 1 (127.0.0.1:6001): it has neither message 11 (93893352d785d260) of 127.0.0.1:6001 on topic-1 nor a gap for it
{
  "rng": 700034,
  "transport": "tcp",
  "overlay": "ranked",
  "graph": "line",
  "seeds": 0,
  "peers": 8,
  "forMs": 10611,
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
  "agent": {
    "topics": 1,
    "callIntervalMs": [
      10,
      2122
    ],
    "largeBytes": 0,
    "burstMax": 10,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "settings": {
      "retentionMs": 1963
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "job",
      "atMs": 6711,
      "keepsState": false,
      "moves": false,
      "node": "peer 1",
      "runs": 1
    },
    {
      "kind": "close",
      "atMs": 6755,
      "keepsState": false,
      "moves": false,
      "forMs": null,
      "nodes": [
        "peer 2",
        "peer 5",
        "peer 4",
        "peer 3"
      ]
    }
  ]
}
