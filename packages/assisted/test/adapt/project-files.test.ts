/** What a README, the sources and their usage texts say about starting a program. */

import type { ProjectFiles } from '@hearsay/grader/program/submission/project-text';
import { expect, test } from 'vitest';
import { type BuiltFiles, guessBuilds, guessRuns } from '../../src/adapt/project-files.js';
import { guessSeedList, homesOf } from '../../src/adapt/surroundings.js';

function guessStarts(files: ProjectFiles, more: BuiltFiles = {}) {
  const built = { homes: homesOf(files, guessSeedList(files)), ...more };
  const runs = { seed: guessRuns(files, 'seed', built), peer: guessRuns(files, 'peer', built) };
  return { builds: guessBuilds(files), runs };
}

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
    { executables: ['p', 's'] },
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

test('a script that starts a whole network is read and never run', () => {
  const { runs } = guessStarts(
    new Map([
      ['README.md', '    ./peers.sh\n    python3 peer.py 6000\n'],
      ['peer.py', 'import sys\nport = int(sys.argv[1])\nlisten(port)\n'],
      ['peers.sh', 'python3 peer.py 6000 &\npython3 peer.py 6001 &\n'],
    ]),
  );
  expect(runs.peer[0]).toBe('python3 peer.py {port}');
  expect(runs.peer.join()).not.toContain('peers.sh');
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
    "sh -c 'go build -o seed.bin cmd/seed/main.go && go build -o peer.bin cmd/peer/main.go'",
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
  expect(runs.seed[0]).toBe("sh -c 'cd cmd/seed && exec ../../seed.bin {port}'");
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
  expect(builds[0]).toBe('mvn -q compile dependency:copy-dependencies');
  const java = 'java -cp target/classes:target/dependency/* org.example';
  expect([runs.seed[0], runs.peer[0]]).toEqual([`${java}.SeedNode`, `${java}.PeerNode`]);
});

const python = (code: string): string => `import sys\nif __name__ == "__main__":\n  ${code}\n`;

test.each<[string, Record<string, string>, string]>([
  [
    'the names of its arguments',
    { 'seed.py': python('path = sys.argv[3]; cfg = sys.argv[1]\n  ownPort = int(sys.argv[2])') },
    'python3 seed.py {config-file} {port}',
  ],
  [
    'its declared options, of which only needed ones are given',
    {
      'seed.py': python(
        'p.add_argument("--id", required=True); p.add_argument("-p", "--port")\n' +
          '  p.add_argument("--max-peers", default=4); p.add_argument("--report")',
      ),
    },
    'python3 seed.py --id {number} --port {port}',
  ],
  [
    'the flags of Go',
    { 'seed.go': 'func main() { port := flag.Int("port", 0, "") }' },
    './seed.bin -port {port}',
  ],
  [
    'its opening comment, if one file plays both roles',
    { 'net.py': `"""\n  python net.py seed <host> <port>\n"""\n${python('go("seed", "peer")')}` },
    'python3 net.py seed {ip} {port}',
  ],
  [
    'the words for the roles in its code',
    { 'node.py': python('role = sys.argv[1]; port = sys.argv[2]; role in ("seed", "peer")') },
    'python3 node.py seed {port}',
  ],
  [
    'a launcher in Python',
    {
      'seed.py':
        'import subprocess\nsubprocess.Popen(["xterm", "-e", f"python hub_server.py {i}"])',
      'hub_server.py': python('serve(*sys.argv)'),
    },
    'python3 hub_server.py {number}',
  ],
  [
    'a list of words in a launcher',
    {
      'all.py': 'import subprocess\nsubprocess.Popen([sys.executable, "seed.py", host, str(port)])',
      'seed.py': python('serve(*sys.argv)'),
    },
    'python3 seed.py {ip} {port}',
  ],
  [
    'a shell script',
    {
      'all.sh': 'gnome-terminal -- python3 seed.py --on "$PORT" > log &\n',
      'seed.py': python('serve()'),
    },
    'python3 seed.py --on {port}',
  ],
  [
    'a command of `go run`',
    { 'README.md': 'go run seed.go 0 config.txt', 'seed.go': 'func main() {}' },
    './seed.bin {number} config.txt',
  ],
  [
    'a README that leaves a limit to the reader',
    { 'README.md': '`py seed.py <seed port> --max-peers <N> [-v]`', 'seed.py': python('serve()') },
    'python3 seed.py {port}',
  ],
  [
    'the place of its config file',
    { 'code 1/seed.py': python('open("config.txt")'), 'code 1/config.txt': '10.0.0.1:4000' },
    `sh -c 'cd '\\''code 1'\\'' && exec python3 seed.py'`,
  ],
])('the command of a seed follows from %s', (_, files, run) => {
  expect(guessStarts(new Map(Object.entries(files))).runs.seed[0]).toBe(run);
});

test('a program that came compiled is not run', () => {
  const files = { 'README.md': './seed 4000', seed: '', 'seed.cpp': native };
  expect(guessStarts(new Map(Object.entries(files))).runs.seed).not.toContain('./seed {port}');
});

test('an example beside the program is not tried', () => {
  const files = { 'peer.py': python('run()'), 'samples/client.py': python('run()') };
  expect(guessStarts(new Map(Object.entries(files))).runs.peer).toEqual(['python3 peer.py']);
});

test('Cargo builds a Rust program, whose programs are found afterwards', () => {
  const main = 'fn main() { let args = env::args(); let port = &args[1]; }';
  const files = { 'Cargo.toml': '', 'src/bin/seed.rs': main, 'src/bin/peer.rs': main };
  const executables = ['target/debug/peer', 'target/debug/seed'];
  const { builds, runs } = guessStarts(new Map(Object.entries(files)), { executables });
  expect(builds[0]).toContain('cargo build');
  expect(runs.seed[0]).toBe('./target/debug/seed {port}');
});

test('a program that make has built gets the role of its source, or none', () => {
  const files = new Map(Object.entries({ 'seed.c': native, 'peer.c': native }));
  const built = { executables: ['out/a', 'out/b'] };
  expect(guessRuns(files, 'seed', built).join()).not.toContain('out/');
  files.set('Makefile', 'all:\n\tgcc peer.c -o out/a\n\tgcc seed.c -o out/b\n');
  expect(guessRuns(files, 'seed', built)[0]).toBe('./out/b {port}');
});
