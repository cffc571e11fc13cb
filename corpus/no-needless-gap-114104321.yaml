# no-needless-gap: only a validator on the route causes a gap while the author, or the member to which it has handed over, retains the messages, and it retains them for a subscriber that makes progress
# after 2.660 s at peer 3 (127.0.0.1:6003): {"author":"127.0.0.1:6004","missed":2,"exact":false,"topics":{},"reason":"expired"} is about messages that are still retained
{
  "rng": 114104321,
  "transport": "tcp",
  "overlay": "ranked",
  "seeds": 1,
  "peers": 4,
  "forMs": 2098,
  "joinMs": 867,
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
    "earlyMessagesMax": 1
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
  "agent": {
    "topics": 4,
    "callIntervalMs": [
      10,
      1678
    ],
    "largeBytes": 0,
    "burstMax": 100,
    "validators": 0,
    "classic": 0.3,
    "busyMs": 0,
    "requests": true,
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": []
}
