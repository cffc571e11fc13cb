# no-needless-resend: an author put off telling a newcomer of the last messages that it had left out, so the newcomer chose a relay
{
  "rng": 930019413,
  "transport": "tcp",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 5,
  "forMs": 5092,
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
    "topics": 2,
    "callIntervalMs": [
      10,
      4000
    ],
    "largeBytes": 0,
    "burstMax": 3,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "subscriptions": {
      "rooms": 2,
      "publishIntervalMs": 600,
      "changeIntervalMs": 60000,
      "unused": 0,
      "patterns": false,
      "redisClients": 0,
      "history": true
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": []
}
