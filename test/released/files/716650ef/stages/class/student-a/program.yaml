# A solution for staff. For the 2026 edition, add --votes to both commands.
seed:
  run: python3 seed.py
peer:
  run: python3 peer.py
