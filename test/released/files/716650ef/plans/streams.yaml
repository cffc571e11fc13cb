rng: 7
overlay: mesh
seeds: 0
peers: 3
forMs: 5000
peer: { livenessIntervalMs: 1000 }
limits: { topicListsBytesMax: 50331648, directQueueBytesMax: 41943040, openRequestsMax: 65536, unansweredBytesMax: 33554432 }
agent:
  requests: true
  subscriptions: { rooms: 2, publishIntervalMs: 100, changeIntervalMs: [100, 500], unused: 0.3, patterns: true, redisClients: 1, history: true }
maps: { keys: 3, dataDir: true }
