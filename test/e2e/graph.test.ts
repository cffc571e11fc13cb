/**
 * `lab graph`, which `npm run example:datagram` runs: six real peers that gossip by datagram, and a
 * person or a program that types.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { portState } from '@hearsay/cluster/ports/port-state';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { freePort } from '../ports.js';
import { pollUntil } from './classic-harness.js';

const lab = fileURLToPath(new URL('../../packages/lab/bin/lab.js', import.meta.url));
const timeoutMs = 60_000;
let folder: string;
let first: number;

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'graph-'));
  first = await freePort();
});

afterEach(() => rmSync(folder, { recursive: true }));

/** The node that is 5010 in the classic numbering, say. */
const at = (classic: number): number => first + classic - 5_000;

class GraphRun {
  stdout = '';
  stderr = '';
  exit: number | string | undefined;
  readonly child: ChildProcess;

  constructor(orders?: string) {
    const words = ['graph', '--port', String(first), '--log-dir', folder];
    this.child = spawn(process.execPath, [lab, ...words], { stdio: 'pipe' });
    this.child.stdout?.on('data', (text) => {
      this.stdout += text;
    });
    this.child.stderr?.on('data', (text) => {
      this.stderr += text;
    });
    this.child.on('close', (code, signal) => {
      this.exit = code ?? signal ?? undefined;
    });
    if (orders !== undefined) this.child.stdin?.end(orders);
  }

  /** The lines that say so, in the classic numbering. */
  lines(pattern: RegExp): string[] {
    const classic = this.stdout.replaceAll(/\b\d{4,5}\b(?!["/])/g, (port) => {
      const node = Number(port) - first + 5_000;
      return node >= 5_000 && node <= 5_050 ? String(node) : port;
    });
    return classic.split('\n').filter((line) => pattern.test(line));
  }

  ended(): Promise<number | string> {
    return pollUntil(
      'its end',
      () => this.exit,
      timeoutMs,
      () => this.stdout + this.stderr,
    );
  }
}

test('without input it shows the effect of an outer node’s death, and of an inner one’s', async () => {
  const run = new GraphRun('');
  expect(await run.ended(), run.stderr).toBe(0);
  expect(run.lines(/received by/)).toEqual([
    'received by 5 nodes',
    'received by 4 nodes',
    'received by 1 node; not received by 5030 5040',
  ]);
  expect(run.lines(/is cut off/).sort()).toEqual([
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
  expect(await run.ended(), run.stderr).toBe(0);
  expect(run.lines(/received by|not running/)).toEqual([
    'received by 5 nodes',
    '5000 is not running: type start 5000',
    'received by 5 nodes',
  ]);
  expect(
    run.lines(/5010 {2}received "from a leaf" from 5030, sent \d\d\/\d\d\/\d{4} /),
  ).toHaveLength(1);
});

test('Ctrl-C ends all nodes, also while they start', async () => {
  const run = new GraphRun();
  const hasBegun = () => run.stdout.includes('connected') || undefined;
  await pollUntil('the first node', hasBegun, timeoutMs, () => run.stderr);
  run.child.kill('SIGINT');
  expect(await run.ended()).toBe(0);
  expect(await portState({ ip: '127.0.0.1', port: first })).toBe('free');
});

test('it reports a taken port with a fix, and leaves no node running', async () => {
  const socket = createSocket('udp4');
  await new Promise<void>((resolve) => socket.bind(at(5020), '127.0.0.1', resolve));
  const run = new GraphRun('');
  expect(await run.ended()).toBe(1);
  socket.close();
  expect(run.stderr).toMatch(/is in use by another program.*--port/);
  expect(await portState({ ip: '127.0.0.1', port: first })).toBe('free');
});
