# history-owed: a process with `history` gets the messages that are younger than the retention time, or a gap
# after 308.997 s at peer 4 (10.225.0.4:7000), peer 3 (10.192.0.3:7000): message 54 (0df62af23ee63403) of 10.192.0.3:7000 on room:a0 reaches the program without message 1 (a8da9b745f5bf01a) of 10.192.0.3:7000 on room:a0
{
  "rng": 992008791,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 4,
  "forMs": 43902,
  "joinMs": 0,
  "talkers": null,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 13000,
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
  "lan": {
    "isMesh": true,
    "dnsDelayMs": 0
  },
  "churn": null,
  "files": null,
  "agent": {
    "topics": 1,
    "callIntervalMs": 1000,
    "largeBytes": 0,
    "burstMax": 0,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "subscriptions": {
      "rooms": 1,
      "publishIntervalMs": 293,
      "changeIntervalMs": [
        10,
        2196
      ],
      "unused": 0.9,
      "patterns": false,
      "redisClients": 0,
      "history": true
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "crash",
      "atMs": 31635,
      "forMs": null,
      "node": "peer 3",
      "keepsState": false,
      "moves": true,
      "death": "silent"
    },
    {
      "kind": "leave",
      "atMs": 33460,
      "forMs": 229,
      "node": "peer 1",
      "keepsState": false,
      "moves": true
    },
    {
      "kind": "leave",
      "atMs": 41295,
      "forMs": 8421,
      "node": "peer 4",
      "keepsState": false,
      "moves": false
    }
  ]
}
