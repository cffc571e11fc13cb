# nothing-unreported: in the end, a subscriber has each message that a connected peer has, or a gap for it
# after 428.152 s at peer 4 (127.0.0.1:6004), peer 3 (127.0.0.1:6003): the program has neither message 48 (222388f46f90ca57) of 127.0.0.1:6003 nor a gap for it
{
  "rng": 212584186,
  "transport": "tls",
  "overlay": "mesh",
  "isClosed": false,
  "seeds": 0,
  "peers": 5,
  "forMs": 5152,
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
      515
    ],
    "largeBytes": [
      0,
      2000
    ],
    "burstMax": 10,
    "validators": 0,
    "classic": 0,
    "busyMs": 295,
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "weather",
      "atMs": 1284,
      "forMs": 15500,
      "loss": 0.2868469838928647
    },
    {
      "kind": "crash",
      "atMs": 4189,
      "forMs": 288,
      "node": "peer 4",
      "keepsState": true,
      "death": "silent"
    },
    {
      "kind": "disconnect",
      "atMs": 2707,
      "node": "peer 3",
      "other": "peer 4",
      "isHeardByBoth": false
    }
  ]
}
