edition: 2024
language: Python
about: 'Between peers each message has its own connection, and so has its answer; the peer list is "a:1;b:2"; start.py writes the config and opens terminals, seed.py takes the first free line, peers get IP and port (python3 peer.py 127.0.0.1 6001).'
defects: []
