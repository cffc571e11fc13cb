// What the seed and the peer share. It hides the differences between Windows and other systems.
#pragma once
#include <string>

#ifdef _WIN32
#include <winsock2.h>
#include <ws2tcpip.h>
inline void start_sockets() {
  WSADATA data;
  WSAStartup(MAKEWORD(2, 2), &data);
}
inline void close_socket(int socket) { closesocket(socket); }
#else
#include <arpa/inet.h>
#include <csignal>
#include <sys/socket.h>
#include <unistd.h>
// Without this, writing to a closed connection would end the program.
inline void start_sockets() { std::signal(SIGPIPE, SIG_IGN); }
inline void close_socket(int socket) { close(socket); }
#endif

// Returns the word after a flag of the command line.
inline std::string flag(int argc, char** argv, const std::string& name, const std::string& fallback) {
  for (int index = 1; index + 1 < argc; index++) {
    if (argv[index] == name) return argv[index + 1];
  }
  return fallback;
}
