/** With a drafted adapter, the lab repeats what real peers said, or lets real peers play. */

import type { ScenarioReport } from '@hearsay/grader/run/outcome';
import { afterAll, expect, test } from 'vitest';
import { misfitsIn } from '../../../src/adapt/rehearsal.js';
import { outcomeOf, ScenarioRunner } from '../scenario-runner.js';

const runner = new ScenarioRunner();
afterAll(() => runner.close());

/**
 * It does not answer a registration, and sends its list only to a new peer that has registered on
 * the same connection. With `picky`, a peer must also repeat a random number.
 */
const seed = `
const peers = new Set();
require('node:net').createServer((socket) => {
  const riddle = process.argv[3] === 'picky' ? String(Math.random()) : '';
  let isKnown = false;
  let isSolved = riddle === '';
  socket.on('error', () => {});
  require('node:readline').createInterface(socket).on('error', () => {}).on('line', (line) => {
    const [word, value] = line.split(' ');
    if (word === 'HI') isKnown = !peers.has(value) && !!peers.add(value);
    if (word === 'SOLVED') isSolved = value === riddle;
    if (word === 'WHO' && isKnown && isSolved) socket.write('PEERS ' + [...peers] + '\\n');
    if (line.startsWith('Dead Node:')) peers.delete(line.split(':').slice(1, 3).join(':'));
  });
  if (riddle !== '') socket.write('RIDDLE ' + riddle + '\\n');
}).listen(+process.argv[2], '127.0.0.1');`;

/** With `naive`, it reads only the first line of each piece. With `chatty`, it writes twice. */
const peer = `
const { connect, createServer } = require('node:net');
const [port, habit] = process.argv.slice(2);
const me = '127.0.0.1:' + port;
const [links, dialed, seen] = [new Set(), new Set([me]), new Set()];
const spread = (line, except) => {
  seen.add(line);
  const piece = (line + '\\n').repeat(habit === 'chatty' ? 2 : 1);
  for (const link of links) if (link !== except) link.write(piece);
};
const add = (link) => links.add(link.on('error', () => {}).on('data', (piece) => {
  for (const line of String(piece).split('\\n').slice(0, habit === 'naive' ? 1 : -1)) {
    if (!line.startsWith('NEWS') || seen.has(line)) continue;
    console.log('got ' + line);
    spread(line, link);
  }
}));
const dial = (address) => connect(+address.split(':')[1], '127.0.0.1').on('error', () => {});
createServer(add).listen(+port, '127.0.0.1', () => {
  for (const address of require('node:fs').readFileSync('config.txt', 'utf8').match(/.+/g)) {
    const seed = dial(address).on('data', (piece) => {
      const [word, value] = String(piece).trim().split(' ');
      if (word === 'RIDDLE') seed.write('HI ' + me + '\\nSOLVED ' + value + '\\nWHO\\n');
      else for (const other of value.split(',')) {
        if (!dialed.has(other)) add(dial(other));
        dialed.add(other);
      }
    });
    if (habit !== 'picky') seed.write('HI ' + me + '\\nWHO\\n');
  }
  let count = 0;
  setInterval(() => spread('NEWS ' + Date.now() + ' ' + me + ' ' + count++), 1000);
});`;

/** The draft knows neither how a peer asks for the list nor a dead-node message. */
function run(habit: string, network: object, steps: readonly object[]): Promise<ScenarioReport> {
  const absent = ['connect', 'accepted', 'refused', 'liveness-request', 'liveness-reply'];
  const adapter = {
    seed: { run: `node seed.js {port} ${habit}` },
    peer: { run: `node peer.js {port} ${habit}`, log: 'stdout' },
    timing: { liveness: '4s', gossip: '2s', 'gossip-count': 0 },
    dialect: {
      ...Object.fromEntries([...absent, 'dead-node'].map((kind) => [kind, []])),
      register: 'HI {ip}:{port}',
      list: 'PEERS {peers}',
      gossip: 'NEWS {time} {ip}:{port} {number}',
      'ends-with': 'newline',
      connections: 'kept',
    },
    examples: { register: 'HI 127.0.0.1:10001\n' },
    lines: { peer: { received: 'got {message}' } },
  };
  return runner.run({ files: { 'seed.js': seed, 'peer.js': peer }, adapter, network, steps });
}

/** The peers of each list that a node got, by the seed that sent it. */
function listsTo({ events }: ScenarioReport, node: string): [string, string[]][] {
  return events.flatMap((event): [string, string[]][] =>
    event.kind === 'said' && event.to === node && event.message.kind === 'list'
      ? [[event.from, [...new Set(event.message.peers)].sort()]]
      : [],
  );
}

const started = [{ start: 'everything' }, { 'wait-for': 'has-neighbors', within: '10s' }];
const small = { seeds: 1, peers: 2 };

test.concurrent.each([
  ['repeats the conversation of a real peer', 'plain', false],
  ['starts a real peer if a repetition gets no list', 'picky', true],
])('to ask for the lists, the lab %s', async (_, habit, isProbed) => {
  const report = await run(habit, small, [...started, { ask: 'seeds' }]);
  expect(listsTo(report, 'lab')).toEqual([['seed 1', ['lab', 'peer 1', 'peer 2']]]);
  const isStarted = report.events.some((one) => one.kind === 'started' && one.node === 'lab');
  expect(isStarted).toBe(isProbed);
});

test.concurrent('the lab asks a second time under another address', async () => {
  const report = await run('plain', small, [...started, { ask: 'seeds' }, { ask: 'seeds' }]);
  expect(listsTo(report, 'lab')).toHaveLength(2);
  expect(report.events.filter(({ kind }) => kind === 'started')).toHaveLength(3);
});

test.concurrent('real seeds play guest seeds, each of which lists only its own guest', async () => {
  const network = { seeds: 2, peers: 1, 'guest-seeds': true };
  const steps = [{ start: 'peers' }, { expect: 'takes-the-union', within: '10s' }];
  const report = await run('plain', network, steps);
  expect(listsTo(report, 'peer 1').sort()).toEqual([
    ['seed 1', ['guest 1', 'peer 1']],
    ['seed 2', ['guest 2', 'peer 1']],
  ]);
  expect(outcomeOf(report, 'takes-the-union').verdict).toBe('pass');
});

test.concurrent.each([
  ['plain', 'pass'],
  ['chatty', 'pass'],
  ['naive', 'fail'],
])('two real messages are glued, which a %s peer must %s', async (habit, verdict) => {
  const glued = [{ invite: 'guest 1' }, { send: 'glued' }];
  const steps = [...started, ...glued, { expect: 'guest-messages-arrive', within: '3s' }];
  const report = await run(habit, small, steps);
  const outcome = outcomeOf(report, 'guest-messages-arrive');
  expect(outcome.verdict, outcome.saw).toBe(verdict);
});

test.concurrent('a guest that knows no dead-node message tries that of the assignment', async () => {
  const told = [{ invite: 'guest 1' }, { send: 'dead-report', about: 'peer 2' }, { wait: '1s' }];
  const report = await run('plain', small, [...started, ...told, { ask: 'seeds' }]);
  expect(listsTo(report, 'lab')).toEqual([['seed 1', ['guest 1', 'lab', 'peer 1']]]);
  expect(report.notes.at(-1)).toMatch(/^no failure counts: the grader has seen no dead-node/);
});

test.concurrent('the rehearsal names a guest that no peer accepts', async () => {
  const steps = [{ invite: 'guest 1' }, { send: 'gossip' }, { expect: 'keeps-running' }];
  const [heard, alone] = await Promise.all([
    run('plain', small, [...started, ...steps]),
    run('plain', { seeds: 1, peers: 0 }, [{ start: 'seeds' }, ...steps]),
  ]);
  expect(misfitsIn([{ ...heard, id: 'guest' }])).toEqual([]);
  expect(misfitsIn([{ ...alone, id: 'guest' }])[0]?.line).toMatch(
    /: no peer accepted guest 1, so it could not send anything$/,
  );
});
