// Gives files their groups and modes back when its input ends, so also if the grader is killed.
// Each record of the input is "GROUP MODE PATH" and a zero byte. The arguments are a command that
// runs first, and ends the processes from which the modes have protected the files.
const { spawnSync } = require('node:child_process');
const { chmodSync, chownSync, realpathSync } = require('node:fs');
const { text } = require('node:stream/consumers');

for (const signal of ['SIGHUP', 'SIGINT', 'SIGTERM']) process.on(signal, () => {});
console.log('ready');

text(process.stdin).then((input) => {
  spawnSync(process.argv[2], process.argv.slice(3));
  for (const [, group, mode, path] of [...input.matchAll(/(\d+) (\d+) (.*?)\0/gs)].reverse()) {
    try {
      if (realpathSync(path) !== path) continue;
      chownSync(path, -1, Number(group));
      chmodSync(path, Number(mode));
    } catch {
      // The file is gone, or the grader could not change it either.
    }
  }
});
