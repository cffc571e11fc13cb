# agent-reaches-all: the final calls began while a relay's program read nothing for longer than a receipt may take
{
  "rng": 920002495,
  "transport": "tcp",
  "overlay": "ranked",
  "graph": "ring",
  "seeds": 0,
  "peers": 5,
  "forMs": 16856,
  "joinMs": 130,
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
    "callIntervalMs": 500,
    "largeBytes": [
      150000,
      300000
    ],
    "burstMax": 0,
    "validators": 0,
    "classic": 0,
    "busyMs": 52399,
    "requests": true,
    "settings": {
      "retentionMs": 1728
    }
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "crash",
      "atMs": 11520,
      "forMs": null,
      "node": "peer 2",
      "keepsState": true,
      "death": "ended"
    },
    {
      "kind": "narrow",
      "atMs": 3941,
      "forMs": 12915,
      "node": "peer 5",
      "bytesPerSecond": 16000
    }
  ]
}
