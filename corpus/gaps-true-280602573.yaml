# gaps-true: a gap counts only the subscriber's topics and no messages from before its start, and is vague only if the peer cannot know better; it disconnects only clients that it can concern
# after 3.156 s at peer 1 (127.0.0.1:6001): {"author":"127.0.0.1:6003","missed":6,"exact":false,"topics":{},"reason":"expired"} is vaguer than it needs to be
{
  "rng": 280602573,
  "transport": "tcp",
  "overlay": "ranked",
  "seeds": 1,
  "peers": 3,
  "forMs": 1741,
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
  "limits": {
    "earlyMessagesMax": 3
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
    "topics": 1,
    "callIntervalMs": [
      10,
      1393
    ],
    "largeBytes": 0,
    "burstMax": 100,
    "validators": 0,
    "classic": 0.3,
    "busyMs": 0,
    "requests": true,
    "settings": {
      "retentionBytes": 65536,
      "messageRate": 100
    }
  },
  "troublesPerMinute": 0,
  "faults": []
}
