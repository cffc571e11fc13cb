/** A build's time limit counts its own work, and nothing that it leaves delays its end. */
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { scratchFolder } from '../../../../../test/kit/folders.js';
import { limitsSchema } from '../../../src/program/sandbox/limits.js';
import {
  CommandClock,
  firstErrorIn,
  runOneShotCommand,
  waitedText,
} from '../../../src/program/sandbox/one-shot-command.js';
import { ProcessSupervisor } from '../../../src/program/sandbox/process-supervisor.js';

/** The second in which a command is stopped that gets this share of a processor. */
function stopOf(share: number, isActive: boolean) {
  const clock = new CommandClock();
  for (let second = 1; !clock.isStarved; second += 1) {
    const why = clock.advance(1, second * share, isActive);
    if (why !== undefined) return { second, hasWaited: why === waitedText };
  }
  return 'starved';
}

test('a busy machine delays the limit of a build, and many processors do not shorten it', () => {
  expect(stopOf(1, true)).toEqual({ second: 120, hasWaited: false });
  expect(stopOf(0.25, true)).toEqual({ second: 480, hasWaited: false });
  expect(stopOf(8, true)).toEqual({ second: 120, hasWaited: false });
  expect(stopOf(0.001, true)).toBe('starved');
});

test('a build that only waits is stopped, but not one that downloads slowly', () => {
  expect(stopOf(0.001, false)).toEqual({ second: 120, hasWaited: true });
  expect(stopOf(0.02, false)).toBe('starved');
});

function build(script: string) {
  const supervisor = new ProcessSupervisor();
  onTestFinished(() => supervisor.close());
  const folder = scratchFolder();
  const place = { folder, limits: limitsSchema.parse({}), output: join(folder, 'output') };
  return runOneShotCommand({ ...place, command: ['sh', '-c', script] }, supervisor);
}

test.runIf(process.platform === 'linux')(
  'a build ends although it has left a server, and gets no answer to a question',
  async () => {
    expect(await build('setsid sleep 600 & read answer || exit 0')).toBeUndefined();
  },
);

test('a build that something else has killed is a fault of the machine', async () => {
  await expect(build('kill -KILL $$')).rejects.toMatchObject({ code: 'MACHINE_FAULT' });
  expect(await build('echo wrong; exit 1')).toBe('wrong');
});

test.each([
  [['[ERROR] COMPILATION ERROR : ', '[ERROR] Seed.java:[3,1] ; expected', '[INFO] 1 error'], 1],
  [['# gossip', './main.go:3:2: undefined: x', './main.go:4:2: undefined: y'], 1],
  [['seed.mjs:3', 'SyntaxError: Unexpected end', 'Node.js v26'], 1],
  [['Copying', 'cannot copy', ''], 1],
])('the first error of %j is its line %i', (lines, index) => {
  expect(firstErrorIn(lines)).toBe(lines[index]);
});
