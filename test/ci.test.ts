/** CI never says "all good" after a skip. Its scripts run here with stand-ins for all tools. */
import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { root, scratchFolder } from './kit/folders.js';

/**
 * Logs its call. The first FAILURES calls that contain the text FAILING fail. A call that contains
 * the text SLOW lasts as long as the tests, and no call fails before that one has begun.
 */
const standIn = `#!/bin/bash
call="\${0##*/} $*"
echo "$call" >> calls
if [[ -n $SLOW && $call == *"$SLOW"* ]]; then exec tail -f /dev/null --pid ${process.pid}; fi
if [[ -n $FAILING && $call == *"$FAILING"* ]] && (($(grep -cFx "$call" calls) <= FAILURES)); then
  until grep -qF "$SLOW" calls; do :; done
  echo 'the cause' >&2
  exit 1
fi
case $call in
  micromamba*) mkdir -p "$4/bin" && cp "$0" "$4/bin/node" && cp "$0" "$4/bin/actionlint" ;;
  'npm run test:all') printf %s "$SKIPPED_TEST" >> "\${SKIPPED_TESTS_FILE:-/dev/null}" ;;
  'git rev-parse --is-shallow-repository') echo true ;;
esac
`;
const tools = 'apt-get dpkg-query git ln micromamba node npm sleep unshare'.split(' ');

function run(variables: Record<string, string> = {}, script = '.ci/run') {
  const cwd = scratchFolder();
  cpSync(join(root, '.ci'), join(cwd, '.ci'), { recursive: true });
  for (const path of [...tools, '.ci/wine'])
    writeFileSync(join(cwd, path), standIn, { mode: 0o755 });
  writeFileSync(join(cwd, 'calls'), '');
  const env = { PATH: `${cwd}:${process.env.PATH}`, FAILURES: '99', ...variables };
  // Each program inherits the fourth pipe, so the call returns when the last of them has ended.
  const { status, stdout, error } = spawnSync('bash', [script], {
    cwd,
    env,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
    timeout: 50_000,
  });
  if (error !== undefined) throw error;
  const calls = readFileSync(join(cwd, 'calls'), 'utf8');
  return { status, stdout, calls, lastLine: stdout.trim().split('\n').at(-1) };
}

describe.runIf(process.platform === 'linux')('CI', () => {
  test('says "all good" after the steps of `npm run check` and its own', () => {
    const { status, lastLine, calls } = run();
    expect([status, lastLine]).toEqual([0, expect.stringContaining('all good')]);
    const checksIn = (text: string) => text.match(/^(npm run|node scripts\/lab).*/gm)?.sort();
    expect(checksIn(calls)).toEqual(checksIn(run({}, '.ci/check').calls));
    expect(calls.match(/^(wine|actionlint|node .*vitest)/gm)).toHaveLength(10);
    expect(calls).toContain('git fetch -q --unshallow');
  });

  test.each(['serf', 'nodejs=24'])('retries the installation of %s', (FAILING) => {
    expect(run({ FAILING, FAILURES: '2' }).lastLine).toContain('all good');
  });

  test.each([
    ['debian', 'serf'],
    ['chromium', 'chromium'],
    ['wine', 'wine64'],
    ['wine', 'node-windows'],
    ['namespaces', 'unshare'],
    ['history', 'git cat-file'],
    ['docker-compose', 'docker-compose'],
    ['actionlint', 'actionlint'],
    ['bun', 'conda-forge bun'],
    ['deno', 'conda-forge deno'],
    ['node-26', 'nodejs=26'],
  ])('fails early without %s (%s), unless that skip was asked for', (part, FAILING) => {
    const failed = run({ FAILING });
    expect([failed.status, failed.lastLine]).toEqual([1, expect.stringContaining(part)]);
    expect(failed.stdout).toContain('the cause');
    expect(failed.calls).not.toContain('npm run');
    const asked = run({ FAILING, CI_SKIP: part });
    expect([asked.status, asked.lastLine]).toEqual([0, expect.stringContaining(part)]);
    expect(failed.stdout + asked.stdout).not.toContain('all good');
  });

  test.each([
    'run lint',
    'profile lan',
    'json-lines',
    'the archive',
    'wine /',
    'assignment',
    'black-box',
  ])('fails if the step with "%s" fails', (FAILING) => expect(run({ FAILING }).status).toBe(1));

  test('ends the programs in the background if a step fails', () => {
    const { status, calls } = run({ FAILING: 'scenarios:mesh', SLOW: 'profile lan' });
    expect([status, calls]).toEqual([1, expect.stringContaining('profile lan')]);
  });

  test.each([
    ['', 1],
    ['wine chromium', 1],
    ['wine,bun', 0],
    ['tests', 0],
  ])('names a skipped test, and with CI_SKIP="%s" exits with %i', (CI_SKIP, exitCode) => {
    const SKIPPED_TEST = 'a.test.ts > it runs: bun is not installed\n';
    const { status, stdout } = run({ CI_SKIP, SKIPPED_TEST });
    expect([status, stdout]).toEqual([exitCode, expect.stringContaining(SKIPPED_TEST)]);
    expect(stdout).not.toContain('all good');
  });

  test('refuses to skip a part that does not exist', () => {
    expect(run({ CI_SKIP: 'vine' })).toMatchObject({ status: 1, calls: '' });
  });

  test('fails its step for Wine without Node for Windows', () => {
    expect(spawnSync('bash', [join(root, '.ci/wine'), scratchFolder()]).status).toBe(1);
  });
});

test('every kind of skipped test is listed, and so is a filter that matches no test', () => {
  const cwd = scratchFolder();
  const config = `import { SkippedTests } from ${JSON.stringify(join(root, 'test/skipped-tests'))};
    export default { test: { globals: true, reporters: [new SkippedTests('list')] } };`;
  const tests = `test('chosen 1', () => {});
    test('chosen 2', ({ skip }) => skip('no tool'));
    test.runIf(false)('chosen 3', () => {});
    describe.skipIf(true)('chosen', () => test('4', () => {}));
    test('another', () => {});`;
  writeFileSync(join(cwd, 'vitest.config.mjs'), config);
  writeFileSync(join(cwd, 'a.test.js'), tests);
  const vitest = join(root, 'node_modules/vitest/vitest.mjs');
  for (const filter of ['chosen \\d', 'absent'])
    spawnSync(process.execPath, [vitest, 'run', '-t', filter], { cwd });
  expect(readFileSync(join(cwd, 'list'), 'utf8').trim().split('\n')).toEqual([
    'a.test.js > chosen 2: no tool',
    expect.stringContaining('chosen 3'),
    expect.stringContaining('chosen > 4'),
    expect.stringContaining('absent'),
  ]);
});
