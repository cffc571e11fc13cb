"""The peer. ASSIGNMENT.md says what it must do."""
import argparse

parser = argparse.ArgumentParser()
parser.add_argument("--port", type=int, required=True)
parser.add_argument("--config", default="config.txt")
parser.add_argument("--gossip-interval", type=float, default=5)
parser.add_argument("--liveness-interval", type=float, default=13)
options = parser.parse_args()

# Your peer begins here: listen, read the config file, and register.
print(f"The peer for port {options.port} is not written yet.")
