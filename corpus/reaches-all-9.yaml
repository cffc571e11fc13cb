# reaches-all: at a raised rate, a text precedes the news of a classic relay
{
  "rng": 9,
  "peers": 3,
  "graph": "line",
  "talkers": 0,
  "forMs": 500,
  "peer": {
    "livenessIntervalMs": 4000
  },
  "agent": {
    "classic": 0.3,
    "callIntervalMs": 100000,
    "settings": {
      "messageRate": 10000000
    }
  }
}
