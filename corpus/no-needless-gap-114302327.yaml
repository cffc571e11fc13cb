# no-needless-gap: only a validator on the route causes a gap while the author, or the member to which it has handed over, retains the messages, and it retains them for a subscriber that makes progress
# after 5.435 s at peer 1 (127.0.0.1:6001): {"author":"127.0.0.1:6002","missed":37,"exact":true,"topics":{"":37},"reason":"expired"} is about messages that are still retained
{
  "rng": 114302327,
  "transport": "tcp",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 3,
  "forMs": 6583,
  "joinMs": 2632,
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
      658
    ],
    "largeBytes": 0,
    "burstMax": 100,
    "validators": 0.3,
    "classic": 0,
    "busyMs": 0,
    "settings": {
      "retentionBytes": 65536,
      "messageRate": 10000000
    }
  },
  "troublesPerMinute": 0,
  "faults": []
}
