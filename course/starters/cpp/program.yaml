# How the grader builds and starts your programs. It adds the flags, such as --port.
seed:
  build: g++ -std=c++17 -pthread -o seed seed.cpp
  run: ./seed
peer:
  build: g++ -std=c++17 -pthread -o peer peer.cpp
  run: ./peer
