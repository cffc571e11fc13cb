# arrives-in-time: a message of a running author arrives within 3 seconds, or within 15 seconds after the faults on its route have ended
# after 33.554 s at peer 6 (127.0.0.1:6006), peer 4 (127.0.0.1:6004): the program waits from 10530 ms on for over 16500 ms for message 801 (ac1720469cfa6fe4) of 127.0.0.1:6004 on room:a0, although its route has been sound since 11030 ms
{
  "rng": 280201030,
  "transport": "tcp",
  "overlay": "ranked",
  "graph": "ring",
  "seeds": 0,
  "peers": 10,
  "forMs": 10554,
  "joinMs": 2468,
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
      2111
    ],
    "largeBytes": 0,
    "burstMax": 0,
    "validators": 0,
    "classic": 0,
    "busyMs": 0,
    "requests": true,
    "subscriptions": {
      "rooms": 1,
      "publishIntervalMs": 27,
      "changeIntervalMs": [
        10,
        106
      ],
      "unused": 0.3,
      "patterns": false,
      "redisClients": 0,
      "history": false
    },
    "settings": {}
  },
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "crash",
      "atMs": 4470,
      "forMs": 4036,
      "node": "peer 8",
      "keepsState": true,
      "death": "reset"
    },
    {
      "kind": "leave",
      "atMs": 2702,
      "forMs": 93167,
      "node": "peer 3",
      "keepsState": false
    },
    {
      "kind": "cut",
      "atMs": 3957,
      "forMs": 47436,
      "from": [
        "peer 7",
        "peer 5"
      ],
      "to": [
        "peer 2",
        "peer 6",
        "peer 9",
        "peer 1",
        "peer 3",
        "peer 8",
        "peer 10",
        "peer 4"
      ],
      "isOneWay": false
    },
    {
      "kind": "stop",
      "atMs": 1285,
      "forMs": 5972,
      "node": "peer 5"
    },
    {
      "kind": "job",
      "atMs": 6654,
      "keepsState": false,
      "moves": false,
      "node": "peer 1",
      "runs": 1
    }
  ]
}
