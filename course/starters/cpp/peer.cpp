// The peer. ASSIGNMENT.md says what it must do.
#include <cstdio>

#include "common.h"

int main(int argc, char** argv) {
  int port = std::stoi(flag(argc, argv, "--port", "6001"));
  std::string config = flag(argc, argv, "--config", "config.txt");
  double gossip_interval = std::stod(flag(argc, argv, "--gossip-interval", "5"));
  double liveness_interval = std::stod(flag(argc, argv, "--liveness-interval", "13"));
  start_sockets();

  // Your peer begins here: listen, read the config file, and register.
  std::printf("The peer for port %d is not written yet.\n", port);
}
