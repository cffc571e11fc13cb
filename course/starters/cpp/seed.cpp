// The seed. ASSIGNMENT.md says what it must do.
#include <cstdio>

#include "common.h"

int main(int argc, char** argv) {
  int port = std::stoi(flag(argc, argv, "--port", "5001"));
  std::string config = flag(argc, argv, "--config", "config.txt");
  start_sockets();

  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  int server = socket(AF_INET, SOCK_STREAM, 0);
  int yes = 1;
  setsockopt(server, SOL_SOCKET, SO_REUSEADDR, (const char*)&yes, sizeof yes);
  if (::bind(server, (sockaddr*)&address, sizeof address) != 0 || listen(server, SOMAXCONN) != 0) {
    std::perror("cannot listen");
    return 1;
  }
  while (true) {
    int connection = accept(server, nullptr, nullptr);
    // Stage 2 begins here: read lines from the connection, and answer them.
    close_socket(connection);
  }
}
