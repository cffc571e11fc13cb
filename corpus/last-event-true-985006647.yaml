# last-event-true: with `lan`, the last event about each name says whether that member runs
# after 14.774 s at peer 3 (10.188.0.3:7000), peer 2 (10.237.0.2:7000): it reports dead for peer-2 at 10.94.0.4:7000, which has moved
{
  "rng": 985006647,
  "transport": "tls",
  "overlay": "mesh",
  "seeds": 0,
  "peers": 3,
  "forMs": 21251,
  "joinMs": 3015,
  "talkers": null,
  "peer": {
    "gossipIntervalMs": 5000,
    "gossipCount": 10,
    "startsEarly": false,
    "livenessIntervalMs": 13000,
    "strikesMax": 3,
    "neighborsMin": 3,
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
  "agent": null,
  "troublesPerMinute": 0,
  "faults": [
    {
      "kind": "crash",
      "atMs": 14070,
      "forMs": 612,
      "node": "peer 2",
      "keepsState": false,
      "moves": true,
      "death": "reset"
    },
    {
      "kind": "crash",
      "atMs": 12781,
      "forMs": 231,
      "node": "peer 2",
      "keepsState": false,
      "moves": true,
      "death": "ended"
    },
    {
      "kind": "clock",
      "atMs": 13884,
      "node": "peer 2",
      "jumpMs": -86400000,
      "forMs": 4096,
      "rate": 1
    },
    {
      "kind": "firewall",
      "atMs": 144,
      "forMs": 21251,
      "node": "peer 2"
    },
    {
      "kind": "clock",
      "atMs": 9047,
      "node": "peer 3",
      "jumpMs": -1538,
      "rate": 1.0663341653431806
    }
  ]
}
