# How the grader builds and starts your programs. It adds the flags, such as --port.
seed:
  run: node seed.mjs
peer:
  run: node peer.mjs
