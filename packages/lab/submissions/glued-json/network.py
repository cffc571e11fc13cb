# things that seed and peer both need
import json
import threading
from datetime import datetime

IP = "127.0.0.1"
print_lock = threading.Lock()


def now():
    return datetime.now().strftime("%d-%m-%Y %H-%M-%S")


def output(filename, text):
    line = now() + " | " + text
    with print_lock:
        print(line, flush=True)
        with open(filename, "a") as f:
            f.write(line + "\n")


def send(sock, msg_type, **fields):
    """Sends one JSON object, filled up with spaces. False if the other side is gone."""
    fields["type"] = msg_type
    try:
        sock.sendall(json.dumps(fields).ljust(200).encode())
        return True
    except OSError:
        return False


def receive(sock):
    """Gives one JSON object after the other until the other side hangs up.

    TCP is a stream: one recv can bring half an object or three of them,
    so we keep the rest for the next time.
    """
    decoder = json.JSONDecoder()
    text = ""
    while True:
        try:
            data = sock.recv(2048)
        except OSError:
            return
        if not data:
            return
        text += data.decode("utf-8", "replace")
        while text:
            start = text.find("{")
            if start == -1:
                text = ""
                break
            text = text[start:]
            try:
                obj, end = decoder.raw_decode(text)
            except ValueError:
                if len(text) > 100000:
                    text = ""
                break
            text = text[end:]
            yield obj
