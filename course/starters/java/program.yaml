# How the grader builds and starts your programs. It adds the flags, such as --port.
seed:
  build: javac -encoding UTF-8 Seed.java
  run: java -cp . Seed
peer:
  build: javac -encoding UTF-8 Peer.java
  run: java -cp . Peer
