/** The clocks and timers of the library, in a process whose own are fake. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { root } from '../../../../test/kit/folders.js';
import { runWell } from '../../../../test/kit/programs.js';
import { realTime } from '../../src/system/real-time.js';

const url = pathToFileURL(join(root, 'packages/runtime/dist/system/real-time.js'));
const load = `const { realTime } = await import('${url}');`;
const fake = "(await import('node:test')).mock.timers.enable(); performance.now = () => 0;";

test("without fakes, the timers are Node's own, which are the fastest", () => {
  expect(realTime).toMatchObject({ setTimeout, setImmediate, nextTick: process.nextTick });
});

test.for([
  ['before', fake + load],
  ['after', load + fake],
])('timers that were faked %s the import change nothing', async ([, opening]) => {
  const program = `${opening}
    const events = [];
    const note = (event) => () => events.push(event);
    const startMs = realTime.monotonicMs();
    realTime.clearTimeout(realTime.setTimeout(note('cleared'), 1));
    realTime.clearImmediate(realTime.setImmediate(note('cleared')));
    realTime.setInterval(note('keeps the process running'), 3_600_000).unref();
    await new Promise((done) => realTime.setImmediate(done));
    await new Promise((done) => {
      const timer = realTime.setInterval(() => {
        if (events.push('repeated') === 2) done(realTime.clearInterval(timer));
      }, 1);
    });
    await new Promise((done) => {
      const fire = () => (events.push('again') < 4 ? timer.refresh() : done());
      const timer = realTime.setTimeout(fire, 1);
    });
    await realTime.sleep(5);
    const isLater = [realTime.monotonicMs() > startMs, realTime.wallMs() >= ${Date.now()}];
    console.log(events.join(), isLater.join());`;
  const { stdout } = await runWell([process.execPath, '--input-type=module', '-e', program]);
  expect(stdout).toBe('repeated,repeated,again,again true,true\n');
});
