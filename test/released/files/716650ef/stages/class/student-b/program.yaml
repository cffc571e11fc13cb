version: 1
seed:
  build: python3 -m py_compile seed.py
  run: python3 seed.py
peer:
  run: python3 peer.py
