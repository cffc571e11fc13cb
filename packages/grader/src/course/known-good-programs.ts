/** A small seed in each common language, which listens at its port and needs no download. */

import type { Language } from './program-file.js';

export interface KnownGoodProgram {
  readonly language: string;
  /** The commands that compile or run the language. The first one is the usual one. */
  readonly tools: readonly [string, ...string[]];
  readonly extensions: readonly string[];
  /** The files are those of a starter, or are given by their names. */
  readonly starter?: Language;
  readonly files?: Readonly<Record<string, string>>;
  /** Its commands for program.yaml, with one of the tools. */
  seed(tool: string): { readonly build?: string; readonly run: string };
}

export const nodeProgram: KnownGoodProgram = {
  language: 'JavaScript',
  tools: ['node'],
  extensions: ['.js', '.mjs', '.cjs', '.ts'],
  starter: 'javascript',
  seed: (tool) => ({ build: `${tool} --check seed.mjs`, run: `${tool} seed.mjs` }),
};

const cSource = `#include <arpa/inet.h>
#include <stdlib.h>
#include <sys/socket.h>
int main(int count, char **words) {
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(atoi(words[2]))};
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  int server = socket(AF_INET, SOCK_STREAM, 0), yes = 1;
  setsockopt(server, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  if (bind(server, (struct sockaddr *)&address, sizeof address) || listen(server, 9)) return 1;
  for (;;) accept(server, 0, 0);
}
`;

const goSource = `package main
import ("net"; "os")
func main() {
  server, problem := net.Listen("tcp", "127.0.0.1:" + os.Args[2])
  if problem != nil { panic(problem) }
  for { server.Accept() }
}
`;

const rustSource = `fn main() {
  let port: u16 = std::env::args().nth(2).unwrap().parse().unwrap();
  for _ in std::net::TcpListener::bind(("127.0.0.1", port)).unwrap().incoming() {}
}
`;
const cargoManifest = `[package]
name = "seed"
version = "1.0.0"
[[bin]]
name = "seed"
path = "seed.rs"
`;

const cSharpSource = `using System.Net;
var server = new System.Net.Sockets.TcpListener(IPAddress.Loopback, int.Parse(args[1]));
server.Start();
for (;;) server.AcceptTcpClient();
`;
const cSharpProject = `<Project Sdk="Microsoft.NET.Sdk"><PropertyGroup>
<OutputType>Exe</OutputType><UseAppHost>false</UseAppHost>
<TargetFramework>net$(BundledNETCoreAppTargetFrameworkVersion)</TargetFramework>
</PropertyGroup></Project>
`;

export const knownGoodPrograms: readonly KnownGoodProgram[] = [
  nodeProgram,
  {
    language: 'Python',
    tools: ['python3', 'python'],
    extensions: ['.py'],
    starter: 'python',
    seed: (tool) => ({ run: `${tool} seed.py` }),
  },
  {
    language: 'Java',
    tools: ['javac'],
    extensions: ['.java'],
    starter: 'java',
    seed: (tool) => ({ build: `${tool} Seed.java`, run: 'java -cp . Seed' }),
  },
  {
    language: 'C++',
    tools: ['g++', 'clang++', 'c++'],
    extensions: ['.cpp', '.cc', '.cxx'],
    starter: 'cpp',
    seed: (tool) => ({ build: `${tool} -std=c++17 -pthread -o seed seed.cpp`, run: './seed' }),
  },
  {
    language: 'C',
    tools: ['cc', 'gcc', 'clang'],
    extensions: ['.c'],
    files: { 'seed.c': cSource },
    seed: (tool) => ({ build: `${tool} -o seed seed.c`, run: './seed' }),
  },
  {
    language: 'Go',
    tools: ['go'],
    extensions: ['.go'],
    files: { 'seed.go': goSource },
    seed: (tool) => ({ run: `${tool} run seed.go` }),
  },
  {
    language: 'Rust',
    tools: ['cargo', 'rustc'],
    extensions: ['.rs'],
    files: { 'seed.rs': rustSource, 'Cargo.toml': cargoManifest },
    seed: (tool) =>
      tool.includes('cargo') ? { run: `${tool} run` } : { build: `${tool} seed.rs`, run: './seed' },
  },
  {
    language: 'C#',
    tools: ['dotnet'],
    extensions: ['.cs'],
    files: { 'Seed.cs': cSharpSource, 'seed.csproj': cSharpProject },
    seed: (tool) => ({ run: `${tool} run` }),
  },
];
