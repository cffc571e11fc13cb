"""The seed. ASSIGNMENT.md says what it must do."""
import argparse
import socket

parser = argparse.ArgumentParser()
parser.add_argument("--port", type=int, required=True)
parser.add_argument("--config", default="config.txt")
options = parser.parse_args()

server = socket.create_server(("127.0.0.1", options.port))
while True:
    connection, _ = server.accept()
    # Stage 2 begins here: read lines from the connection, and answer them.
    connection.close()
