# Fifty peers, and nothing goes wrong.
peers: 50
forMs: 30000
joinMs: 5000
