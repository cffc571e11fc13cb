# no-needless-gap: only a validator on the route causes a gap while the author, or the member to which it has handed over, retains the messages, and it retains them for a subscriber that makes progress
# after 8.680 s at peer 2 (127.0.0.1:6002): {"author":"127.0.0.1:6006","missed":7,"exact":true,"topics":{"":7},"reason":"expired"} is about messages that are still retained
{
  "rng": 114301698,
  "transport": "tcp",
  "overlay": "ranked",
  "graph": "ring",
  "seeds": 0,
  "peers": 6,
  "forMs": 8263,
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
      1653
    ],
    "largeBytes": 0,
    "burstMax": 100,
    "validators": 0.3,
    "classic": 0,
    "busyMs": 14957,
    "settings": {
      "retentionBytes": 65536
    }
  },
  "troublesPerMinute": 0,
  "faults": []
}
