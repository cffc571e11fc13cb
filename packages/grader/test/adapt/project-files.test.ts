/** What a README, the sources and their usage texts say about starting a program. */
import { expect, test } from 'vitest';
import { guessSeedList, guessStarts } from '../../src/adapt/project-files.js';

const native = 'int main(int argc, char *argv[]) { use(argv[1]); }';

test('a line that builds and starts a program is both', () => {
  const { builds, runs } = guessStarts(
    new Map([
      [
        'README.md',
        'With `g++`:\n\n    g++ a/seed.cpp -o s && ./s {SEED_PORT}\n    ./p 10.0.0.1 5000\n',
      ],
      ['notes.md', 'g++ a/peer.cpp -o p'],
      ['a/seed.cpp', native],
      ['a/peer.cpp', native],
    ]),
  );
  expect(builds[0]).toBe("sh -c 'g++ a/seed.cpp -o s && g++ a/peer.cpp -o p'");
  expect(runs.seed[0]).toBe('./s {port}');
  // Its source says what a program is, whatever it is called.
  expect(runs.peer[0]).toBe('./p {ip} {port}');
});

test('a usage text tells the arguments, also of a program that the lab compiles', () => {
  const usage = 'cerr << "Usage: ./peer <OwnIP> <OwnPort> <ConfigFile>" << endl;';
  const { runs } = guessStarts(
    new Map([
      ['seed.cpp', native],
      ['peer.cpp', `${native}\n${usage}`],
    ]),
  );
  expect(runs.peer).toContain('./peer.bin {ip} {port} {config-file}');
});

test('a README shows the form of the seed list, and is not the list', () => {
  const files = new Map([
    ['README.md', 'Seeds, one in each line:\n\n127.0.0.1 5000\n127.0.0.1 5001\n'],
    ['peer.py', "with open('config.txt') as file: read(file)"],
  ]);
  expect(guessSeedList(files)).toMatchObject({ file: 'config.txt', line: '{ip} {port}' });
});

test('a script that may start a whole network is tried last', () => {
  const { runs } = guessStarts(
    new Map([
      ['README.md', '    ./peers.sh\n    python3 peer.py 6000\n'],
      ['peer.py', 'import sys\nport = int(sys.argv[1])\nlisten(port)\n'],
      ['peers.sh', 'python3 peer.py 6000 &\npython3 peer.py 6001 &\n'],
    ]),
  );
  expect(runs.peer[0]).toBe('python3 peer.py {port}');
});

test('the programs of a Go module are named by their folders', () => {
  const main = 'package main\nimport "os"\nfunc main() { listen(os.Args[1]) }\n';
  const { builds, runs } = guessStarts(
    new Map([
      ['go.mod', 'module example.org/gossip\n'],
      ['cmd/seed/main.go', main],
      ['cmd/peer/main.go', main],
      ['node/node.go', 'package node\n'],
    ]),
  );
  expect(builds).toContain(
    "sh -c 'go build -o seed.bin ./cmd/seed && go build -o peer.bin ./cmd/peer'",
  );
  expect([runs.seed[0], runs.peer[0]]).toEqual(['./seed.bin {port}', './peer.bin {port}']);
});

test('a program that looks for its files above its folder is started there', () => {
  const main = 'package main\nfunc main() { open("../../config/config.txt"); use(os.Args[1]) }';
  const { runs } = guessStarts(
    new Map([
      ['go.mod', 'module gossip\n'],
      ['cmd/seed/main.go', main],
      ['cmd/peer/main.go', main],
    ]),
  );
  expect(runs.seed[0]).toBe('./seed.bin {port}');
  expect(runs.seed).toContain("sh -c 'cd cmd/seed && exec ../../seed.bin {port}'");
  const python = guessStarts(
    new Map([
      ['src/seed.py', 'import sys\nopen("../config.txt")\nuse(sys.argv[1])\n'],
      ['src/peer.py', 'import sys\nuse(sys.argv[1])\n'],
    ]),
  );
  expect(python.runs.peer).toContain("sh -c 'cd src && exec python3 peer.py {port}'");
});

test('Java programs find the libraries that lie beside them', () => {
  const main = 'public static void main(String[] args) { use(args[0]); }';
  const { builds, runs } = guessStarts(
    new Map([
      ['src/Seed.java', `class Seed { ${main} }`],
      ['src/Peer.java', `class Peer { ${main} }`],
      ['lib/json.jar', ''],
    ]),
  );
  expect(builds[0]).toBe(`sh -c 'javac -encoding UTF-8 -cp "lib/*" -d classes src/*.java'`);
  expect(runs.seed[0]).toBe('java -cp classes:lib/* Seed {port}');
});

test('Maven builds a program that has a pom.xml, and fetches its libraries', () => {
  const main = 'public static void main(String[] args) {}';
  const files = new Map([
    ['pom.xml', '<project/>'],
    ['README.md', 'mvn clean install\nmvn exec:java -Dexec.mainClass="org.example.SeedNode"'],
    ['src/main/java/org/example/SeedNode.java', `package org.example; class SeedNode { ${main} }`],
    ['src/main/java/org/example/PeerNode.java', `package org.example; class PeerNode { ${main} }`],
  ]);
  const { builds, runs } = guessStarts(files);
  expect(builds).toEqual(['mvn -q compile dependency:copy-dependencies']);
  const java = 'java -cp target/classes:target/dependency/* org.example';
  expect(runs).toEqual({ seed: [`${java}.SeedNode`], peer: [`${java}.PeerNode`] });
});
