# gaps-true: an old neighbor's lines overtook a direct link, and overflowed a table of one line
{
  "rng": 964028209,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 4,
  "forMs": 3768,
  "joinMs": 0,
  "talkers": 0,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 4000,
    "strikesMax": 3,
    "neighborsMin": 2,
    "neighborsMax": 512,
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
  "lan": {
    "isMesh": true,
    "dnsDelayMs": 0
  },
  "churn": null,
  "files": null,
  "agent": {
    "topics": 2,
    "callIntervalMs": [
      10,
      1884
    ],
    "largeBytes": 0,
    "burstMax": 10,
    "validators": 0,
    "old": 0.3,
    "busyMs": 0,
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": []
}
