/** Programs that join through any member: which members a scenario names, and how. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ScenarioReport } from '@hearsay/grader/run/outcome';
import { afterAll, expect, test } from 'vitest';
import { ScenarioRunner } from './scenario-runner.js';

const runner = new ScenarioRunner();
afterAll(() => runner.close());

/** Prints its arguments and the key file it finds, and listens. */
const nodeScript = `
const { existsSync, readFileSync } = require('node:fs');
const [ip, port, ...told] = process.argv.slice(2);
const key = existsSync('key') ? readFileSync('key', 'utf8') : undefined;
console.log(JSON.stringify({ told, key }));
require('node:net').createServer().listen(+port, ip);`;

const encryptedAdapter = {
  seed: undefined,
  encrypted: true,
  peer: { run: 'node node.js {ip} {port} {advertised}', joining: '--connect {neighbors}' },
};

/**
 * What a node has printed.
 *
 * @param start which start of the node, counted from 1.
 */
function outputOf({ folder }: ScenarioReport, number: number, start = 1) {
  const file = `peer-${number}.output${start === 1 ? '' : `-${start}`}.txt`;
  return JSON.parse(readFileSync(join(folder, file), 'utf8'));
}

test.runIf(process.platform === 'linux')(
  "a joining node is told a member's advertised address",
  async () => {
    const report = await runner.run({
      files: { 'node.js': nodeScript },
      adapter: encryptedAdapter,
      network: { seeds: 0, peers: 2 },
      steps: [{ start: 'peer 1' }, { start: 'peer 2', knowing: 'peer 1' }],
    });
    const [{ told: first }, { told: second }] = [outputOf(report, 1), outputOf(report, 2)];
    expect(first).toEqual([expect.stringMatching(/^127\.0\.2\.1:\d+$/)]);
    expect(second).toEqual([expect.stringMatching(/^127\.0\.2\.2:\d+$/), '--connect', first[0]]);
  },
);

test.runIf(process.platform === 'linux')(
  'a restarted node keeps everything except what the step renews',
  async () => {
    const prepare = `require('node:fs').writeFileSync('key', String(Math.random()));`;
    const report = await runner.run({
      files: { 'node.js': nodeScript, 'prepare.js': prepare },
      adapter: { ...encryptedAdapter, prepare: 'node prepare.js' },
      network: { seeds: 0, peers: 1 },
      steps: [
        { start: 'peer 1' },
        { kill: 'peer 1' },
        { restart: 'peer 1' },
        { kill: 'peer 1' },
        { restart: 'peer 1', new: 'folder' },
        { kill: 'peer 1' },
        { restart: 'peer 1', new: 'address' },
      ],
    });
    const [first, same, newKey, moved] = [1, 2, 3, 4].map((start) => outputOf(report, 1, start));
    expect(first.key).toBeDefined();
    expect(same).toEqual(first);
    expect(newKey.told).toEqual(first.told);
    expect(newKey.key).not.toBe(first.key);
    expect(moved.key).toBe(newKey.key);
    expect(moved.told).not.toEqual(first.told);
  },
);
