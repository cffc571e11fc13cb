import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { scratchFolder } from '../../../../../test/kit/folders.js';
import { Program } from '../../../../../test/kit/programs.js';
import { until } from '../../../../../test/kit/until.js';
import { processesWithVariable } from './program-runner.js';

const watchdogScript = fileURLToPath(new URL('../../../../lab/bin/watchdog.sh', import.meta.url));

/**
 * A minimal lab: a watchdog, and programs that try to outlive it. The last two are not marked: one
 * is known by its process group, and the group of the other was reported as gone.
 */
const labScript = (mark: string, group: string, spared: string): string => `
  import { spawn } from 'node:child_process';
  const start = (word, command, stdio = 'ignore') => {
    const env = { ...process.env, WORD: word };
    return spawn(command[0], command.slice(1), { stdio, detached: true, env });
  };
  const stdio = ['pipe', 'ignore', 'ignore'];
  const watchdog = start('', ['sh', ${JSON.stringify(watchdogScript)}, '${mark}'], stdio);
  const daemon = 'import os, time; os.fork() and os._exit(0); os.setsid(); time.sleep(99)';
  start('${mark}', ['sh', '-c', 'trap "" TERM HUP; while :; do sleep 0.1; done']);
  start('${mark}', ['python3', '-c', daemon]);
  start('${mark}', ['sh', '-c', 'kill -STOP $$']);
  const known = start('${group}', ['sleep', '99']).pid;
  const gone = start('${spared}', ['sleep', '99']).pid;
  const groups = '+ ' + gone + '\\n+ ' + known + '\\n- ' + gone + '\\n';
  watchdog.stdin.write(groups, () => console.log('The watchdog has been told.'));
  setInterval(() => {}, 1000);
`;

test('when the lab is killed, the watchdog kills all its processes', async () => {
  const folder = scratchFolder();
  const script = join(folder, 'lab.mjs');
  const [mark, group, spared] = ['mark', 'group', 'spared'].map((word) => word + Math.random());
  writeFileSync(script, labScript(mark as string, group as string, spared as string));
  const parent = new Program([process.execPath, script]);
  const count = (word = ''): number => processesWithVariable(word).length;
  await parent.printed();
  await until(() => count(mark) >= 3 && count(group) === 1 && count(spared) === 1);
  parent.child.kill('SIGKILL');
  await until(() => count(mark) === 0 && count(group) === 0);
  const left = processesWithVariable(spared as string);
  for (const pid of left) process.kill(pid);
  expect(left).toHaveLength(1);
});
