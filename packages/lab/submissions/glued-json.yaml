edition: 2024
language: Python
about: JSON objects padded with spaces, each gossip message with the forwarder's address; the port is asked for (input), the seeds are in config.json, and the folder for the logs is missing.
defects: []
