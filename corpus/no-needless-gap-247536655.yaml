# no-needless-gap: only a validator causes a gap while the author, or the member to which it has handed over, retains the messages
# after 23.855 s at peer 9 (127.0.0.1:6009): {"author":"127.0.0.1:6002","missed":1,"exact":true,"topics":{"topic-3":1},"reason":"expired"} is about messages that are still retained
{
  "rng": 247536655,
  "transport": "tcp",
  "overlay": "ranked",
  "seeds": 7,
  "peers": 13,
  "forMs": 36292,
  "joinMs": 4411,
  "talkers": null,
  "peer": {
    "gossipIntervalMs": 1262,
    "gossipCount": 0,
    "startsEarly": true,
    "livenessIntervalMs": 10083,
    "strikesMax": 4,
    "neighborsMin": 2,
    "neighborsMax": 48,
    "statusIntervalMs": 2000,
    "alpha": 0.9353535125282516
  },
  "seed": {
    "decide": "alone",
    "dataDir": false,
    "trustReports": false,
    "probeIntervalMs": 19553,
    "statusIntervalMs": 2000
  },
  "limits": {},
  "network": {
    "latencyMs": [
      0,
      30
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
  "churn": {
    "sessionMs": {
      "kind": "lognormal",
      "median": 18509,
      "sigma": 1
    },
    "awayMs": [
      890,
      15726
    ],
    "death": "silent",
    "keepsState": true
  },
  "files": null,
  "agent": {
    "topics": 3,
    "callIntervalMs": [
      10,
      1000
    ],
    "largeBytes": [
      0,
      5378
    ],
    "burstMax": 0,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": []
}
