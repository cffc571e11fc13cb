/** A claim of ports in a process that really has no file descriptors left. */
import { expect, test } from 'vitest';
import { runWell } from '../../../../test/kit/programs.js';

/**
 * Ten nodes need three lock ports, and then each tests a port of its own. The program leaves too
 * few descriptors for that, and closes its files as soon as the system has refused a port.
 */
const programWith = (freeFiles: number) => `
import { closeSync, openSync } from 'node:fs';
import { createServer, Server } from 'node:net';
import { RunPorts } from '@hearsay/runtime/ports/run-ports';
import { Random } from '@hearsay/common/random';
import { attempt } from '@hearsay/common/result';

// The first server makes Node open descriptors of its own.
await new Promise((done) => {
  const server = createServer().listen(0, '127.0.0.1', () => server.close(done));
});
const files = [];
for (let file; (file = attempt(() => openSync('/dev/null'))); ) files.push(file);
for (const file of files.splice(0, ${freeFiles})) closeSync(file);

const refusals = [];
const { emit } = Server.prototype;
Server.prototype.emit = function (event, error, ...rest) {
  if (event === 'error' && error.code === 'EMFILE') {
    refusals.push(error.code);
    for (const file of files.splice(0)) closeSync(file);
  }
  return emit.call(this, event, error, ...rest);
};

const names = Array.from({ length: 10 }, (_, index) => 'peer ' + index);
const { ok } = await RunPorts.claim(names, new Random(1));
console.log(JSON.stringify({ refusal: refusals[0], ok }));
`;

test.skipIf(process.platform === 'win32').each([
  ['locks ports', 1],
  ['tests the ports of the nodes', 4],
])(
  'a claim that runs out of file descriptors while it %s succeeds once there are some',
  async (_, freeFiles) => {
    const command = 'ulimit -n 128; exec "$0" --input-type=module -e "$1"';
    const words = ['-c', command, process.execPath, programWith(freeFiles)];
    const { stdout } = await runWell(['sh', ...words], { cwd: import.meta.dirname });
    expect(JSON.parse(stdout)).toEqual({ refusal: 'EMFILE', ok: true });
  },
);
