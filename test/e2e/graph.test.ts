/**
 * `lab graph`, which `npm run example:datagram` runs: six real peers that gossip by datagram, and a
 * person or a program that types.
 */
import { createSocket } from 'node:dgram';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { portState } from '@hearsay/runtime/ports/port-state';
import { beforeEach, expect, test } from 'vitest';
import { scratchFolder } from '../kit/folders.js';
import { freePort } from '../kit/ports.js';
import { commands, Program } from '../kit/programs.js';
import { until } from '../kit/until.js';

let folder: string;
let first: number;

beforeEach(async () => {
  folder = scratchFolder();
  first = await freePort();
});

/** The node that is 5010 in the classic numbering, say. */
const at = (classic: number): number => first + classic - 5_000;

class GraphRun extends Program {
  constructor(input?: string) {
    super([...commands.lab, 'graph', '--port', String(first), '--log-dir', folder], { input });
  }

  /** The lines that say so, in the classic numbering. */
  linesLike(pattern: RegExp): string[] {
    const classic = this.stdout.replaceAll(/\b\d{4,5}\b(?!["/])/g, (port) => {
      const node = Number(port) - first + 5_000;
      return node >= 5_000 && node <= 5_050 ? String(node) : port;
    });
    return classic.split('\n').filter((line) => pattern.test(line));
  }
}

test('without input it shows the effect of an outer node’s death, and of an inner one’s', async () => {
  const run = new GraphRun('');
  expect(await run.untilExit(), run.stderr).toBe(0);
  expect(run.linesLike(/received by/)).toEqual([
    'received by 5 nodes',
    'received by 4 nodes',
    'received by 1 node; not received by 5030 5040',
  ]);
  expect(run.linesLike(/is cut off/).sort()).toEqual([
    '  5030  is cut off: it has lost its last neighbor',
    '  5040  is cut off: it has lost its last neighbor',
  ]);
  const log = readFileSync(join(folder, `peerlog_${at(5030)}.txt`), 'utf8');
  expect(log).toMatch(new RegExp(` cut-off last=127\\.0\\.0\\.1:${at(5010)}\n`));
  for (const classic of [5000, 5010, 5020, 5030, 5040, 5050]) {
    expect(await portState({ ip: '127.0.0.1', port: at(classic) })).toBe('free');
  }
});

test('it follows the typed commands in order', async () => {
  const run = new GraphRun(
    [`${at(5030)} from a leaf`, `kill ${at(5000)}`, 'hello', `start ${at(5000)}`, 'back'].join(
      '\n',
    ),
  );
  expect(await run.untilExit(), run.stderr).toBe(0);
  expect(run.linesLike(/received by|not running/)).toEqual([
    'received by 5 nodes',
    '5000 is not running: type start 5000',
    'received by 5 nodes',
  ]);
  expect(
    run.linesLike(/5010 {2}received "from a leaf" from 5030, sent \d\d\/\d\d\/\d{4} /),
  ).toHaveLength(1);
});

test('Ctrl-C ends all nodes, also while they start', async () => {
  const run = new GraphRun();
  const hasBegun = () => run.stdout.includes('connected') || undefined;
  await until('the first node', hasBegun, { transcript: () => run.transcript() });
  run.child.kill('SIGINT');
  expect(await run.untilExit()).toBe(0);
  expect(await portState({ ip: '127.0.0.1', port: first })).toBe('free');
});

test('it reports a taken port with a fix, and leaves no node running', async () => {
  const socket = createSocket('udp4');
  await new Promise<void>((resolve) => socket.bind(at(5020), '127.0.0.1', resolve));
  const run = new GraphRun('');
  expect(await run.untilExit()).toBe(1);
  socket.close();
  expect(run.stderr).toMatch(/is in use by another program.*--port/);
  expect(await portState({ ip: '127.0.0.1', port: first })).toBe('free');
});
