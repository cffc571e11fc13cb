"""Writes config.txt and opens a window for each seed."""
import subprocess

with open("config.txt", "w") as config:
    for port in range(5001, 5004):
        config.write("127.0.0.1:%d\n" % port)
for _ in range(3):
    subprocess.Popen(["xterm", "-e", "python3", "seed.py"])
