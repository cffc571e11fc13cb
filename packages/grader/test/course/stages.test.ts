/** The stages against the course's solution, and against right and wrong changes to it. */

import { terminalStyleOf } from '@hearsay/runtime/cli/colors';
import { expect, test } from 'vitest';
import { stageLines } from '../../src/course/stage-lines.js';
import { courseOf, failuresOf, play, solutionWith, withVotes } from './solution.js';

test('the solution passes every stage of 2026', async () => {
  expect(failuresOf(await play(solutionWith(withVotes), undefined, 2026))).toEqual({});
});

test('literal forms, CRLF, all seeds and the weakest power law pass every stage', async () => {
  const folder = solutionWith(
    ['peer.py', '{ME}:GOSSIP', '127.0.0.1:'],
    ['peer.py', '}:{ME}"', '}:127.0.0.1"'],
    ['node.py', 'text.encode() + b"\\n"', 'text.encode() + b"\\r\\n"'],
    [
      'peer.py',
      '            if len(seeds) >= MAJORITY:\n    ',
      '        if len(seeds) >= MAJORITY:\n',
    ],
    ['peer.py', '1 / position', 'position ** -0.5'],
  );
  expect(failuresOf(await play(folder))).toEqual({});
});

test('only 2024 allows a report without the port, and only 2025 demands a power law', async () => {
  const search = 'if "Dead" in line: peers[:] = [peer for peer in peers if probe(peer)]';
  const folder = solutionWith(
    ['peer.py', 'Node:{neighbor.address}', 'Node:127.0.0.1'],
    [
      'seed.py',
      '    for line in link.lines:\n',
      `    for line in link.lines:\n        ${search}\n`,
    ],
    ['peer.py', '1 / position', '1'],
  );
  const ids = ['three-misses', 'random-choice'];
  expect(failuresOf(await play(folder, ids, 2024))).toEqual({});
  expect(Object.keys(failuresOf(await play(folder, ids, 2025)))).toEqual(ids);
});

test('a peer may poll, round its times, begin at once and use the strongest power law', async () => {
  const folder = solutionWith(
    ['node.py', ':.6f', ':.1f'],
    ['node.py', 'TCP_NODELAY, 1', 'TCP_NODELAY, 0'],
    ['peer.py', '1 / position', 'position ** -3'],
    ['peer.py', 'wanted = 3', 'wanted = 2'],
    ['peer.py', 'has_neighbor.wait()', 'while not neighbors: time.sleep(0.05)'],
    ['peer.py', 'sleep(options.gossip_interval)', 'sleep(options.gossip_interval * (number > 1))'],
    [
      'peer.py',
      'link.send("New Connect Accepted")',
      'if len(neighbors) >= 8: return link.send("New Connect Refused:full")\n' +
        '        link.send("New Connect Accepted")',
    ],
    ['seed.py', 'if dead in peers and', 'if not probe(dead) and'],
  );
  expect(failuresOf(await play(folder))).toEqual({});
});

test('a peer may be slow, probe before it connects, and log more', async () => {
  const folder = solutionWith(
    ['program.yaml', 'peer:\n', 'peer:\n  build: python3 -m py_compile *.py\n'],
    [
      'seed.py',
      '        link.send(","',
      '        else: log("seed", f"Registered {peer}")\n        link.send(","',
    ],
    ['peer.py', 'del union[peer]', 'del union[peer]; probe(peer) and time.sleep(0.15)'],
    [
      'peer.py',
      '    if digest in',
      '    log("peer", f"Debug Received {line} here")\n    if digest in',
    ],
  );
  expect(failuresOf(await play(folder, ['connects', 'accepts', 'logs']))).toEqual({});
});

test('two peers of a whole network agree on which has the smaller address', async () => {
  // A peer may resolve crossing connect requests that way. This one ends if a neighbor disagrees.
  const folder = solutionWith(
    [
      'peer.py',
      'add_neighbor(link, found[1])',
      'add_neighbor(link, found[1]); link.send(f"Smaller {ME < found[1]}")',
    ],
    [
      'peer.py',
      '    elif GOSSIP',
      '    elif line == f"Smaller {ME < neighbors[link].address}":\n' +
        '        print("both ends claim:", line, flush=True); os._exit(1)\n' +
        '    elif GOSSIP',
    ],
    ['peer.py', 'import random', 'import os, random'],
  );
  expect(failuresOf(await play(folder, ['whole-network']))).toEqual({});
});

test('four unrelated mistakes cost their own stages, and no later one', async () => {
  const folder = solutionWith(
    ['seed.py', 'peers.append(peer)', 'peers.insert(0, peer)'],
    ['node.py', 'len(SEEDS) // 2 + 1', '(len(SEEDS) + 1) // 2'],
    ['peer.py', 'background(generate)', ''],
    ['peer.py', 'link is not sender', 'True'],
  );
  const failures = failuresOf(await play(folder));
  expect(Object.keys(failures)).toEqual(['seed-lists', 'registers', 'generates', 'forwards']);
  expect(failures.forwards?.join('\n')).toMatch(
    /^A → your peer +(\S+)\n(.*\n)*your peer → A +\1 +← .*A8\)$/,
  );
});

test.for([
  ['a missing line end', 'b""', /your seed → A .*no \\n at the end/],
  ['invisible characters', 'b"\\x1b\\0 \\n"', /\\u\{1b\}\\u\{0\}\\u\{20\} +←/],
] as const)('a failure shows %s', async ([, end, shown]) => {
  const folder = solutionWith(['node.py', 'text.encode() + b"\\n"', `text.encode() + ${end}`]);
  expect(failuresOf(await play(folder, ['seed-lists']))['seed-lists']?.join('\n')).toMatch(shown);
});

test("a failure begins with the program's own error and its place", async () => {
  const reports = await play(solutionWith(['seed.py', 'peers.append', 'pears.append']), [
    'seed-lists',
  ]);
  const style = terminalStyleOf({}, {});
  const lines = reports.flatMap((report) => stageLines(report, courseOf(2025), style));
  expect(lines[1]).toMatch(/seed\.py:\d+: NameError/);
});

test('time in which a program computes does not count against it', async () => {
  const work = 'import time\nend = time.time() + 2.5\nwhile time.time() < end: pass\npeers: list';
  expect(
    failuresOf(await play(solutionWith(['seed.py', 'peers: list', work]), ['seed-listens'])),
  ).toEqual({});
});

test('a program that floods the tester fails', async () => {
  const folder = solutionWith([
    'peer.py',
    '    link.send(line)',
    '    while True: link.send(line)',
  ]);
  expect(Object.keys(failuresOf(await play(folder, ['forwards'])))).toEqual(['forwards']);
});

test('a peer that does not build costs no stage of the seed', async () => {
  const folder = solutionWith(['program.yaml', 'peer:\n', 'peer:\n  build: python3 missing.py\n']);
  expect(failuresOf(await play(folder, ['seed-listens', 'registers']))).toEqual({
    registers: expect.arrayContaining([expect.stringMatching(/can't open file .*missing\.py/)]),
  });
});

test('an interpreter that the machine lacks is an error, and no failure', async () => {
  const folder = solutionWith(['program.yaml', 'python3', 'no-such-language']);
  await expect(play(folder)).rejects.toThrow('no-such-language');
});

test('the random seed decides the messages', async () => {
  const folder = solutionWith(['peer.py', 'link.send(line)', 'pass']);
  const firstMessage = async (rng: number) =>
    /:\d+:GOSSIP\d/.exec(
      `${failuresOf(await play(folder, ['forwards'], 2025, rng)).forwards?.filter((line) => line.startsWith('A'))}`,
    )?.[0];
  const [first, again, other] = [
    await firstMessage(5),
    await firstMessage(5),
    await firstMessage(6),
  ];
  expect(again).toBe(first);
  expect(other).not.toBe(first);
});
