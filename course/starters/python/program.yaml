# How the grader builds and starts your programs. It adds the flags, such as --port.
seed:
  run: python3 seed.py
peer:
  run: python3 peer.py
