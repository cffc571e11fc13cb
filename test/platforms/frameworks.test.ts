/**
 * The service of production.md, unchanged, under the real pm2 and Next.js, and `hearsay/testing`
 * under Jest. These tools are too large for the devDependencies, so the tests need the registry.
 *
 * Beside other networks, the installation and the builds get too little processor time.
 * @module-tag alone
 */
import { randomBytes } from 'node:crypto';
import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { type Host, hearsay, Lan, whyNoHosts } from '../e2e/hosts.js';
import { archiveName, putArchiveInto } from '../kit/archive.js';
import { root, scratchFolder } from '../kit/folders.js';
import { skipFor } from '../kit/missing-tools.js';
import { runWell } from '../kit/programs.js';
import { Markdown } from '../markdown.js';

const tools = ['pm2@7.0.4', 'jest@30.5.2', 'next@16.5.3', 'react@19', 'react-dom@19'];
const project = scratchFolder();
const { blocks } = new Markdown('docs/guides/production.md');
const linesOf = (fence: string) => blocks.find(({ info }) => info === fence)?.lines ?? [];
const patiently = { timeout: 120_000, interval: 200 };
/** All workers end with the first process of their namespace. */
const isolated = ['unshare', '--uts', '--pid', '--fork', '--mount-proc', '--kill-child'];
const env = {
  PATH: [join(project, 'node_modules/.bin'), process.env.PATH].join(delimiter),
  HEARSAY_SECRET: randomBytes(32).toString('hex'),
  NODE_ENV: 'production',
  NEXT_TELEMETRY_DISABLED: '1',
};

function write(path: string, text: string): void {
  mkdirSync(dirname(join(project, path)), { recursive: true });
  writeFileSync(join(project, path), text);
}

/** Runs a shell command on a host, and fails unless it exits with 0. */
async function run(host: Host, command: string, variables = {}): Promise<string> {
  const program = host.start(['sh', '-c', command], { ...env, ...variables });
  expect(await program.ended, program.stdout + program.stderr).toBe(0);
  return program.stdout;
}

beforeAll(async () => {
  await putArchiveInto(project);
  write('package.json', '{ "type": "module" }');
  const flags = ['--prefix=.', '--prefer-offline', '--no-audit', '--ignore-scripts'];
  await runWell(['npm', 'install', ...flags, `./${archiveName}`, ...tools], { cwd: project });
  write('service.mjs', linesOf('js service.mjs').join('\n'));
});

interface Note {
  readonly event: 'ready' | 'sent' | 'deleted' | 'has' | 'gap' | 'exited';
  readonly key?: string;
  readonly atMs: number;
}

/** What each worker of pm2-server.js has noted so far. */
function readWorkers() {
  return readdirSync(join(project, 'notes')).map((name) => {
    const lines = readFileSync(join(project, 'notes', name), 'utf8').split('\n');
    const notes: Note[] = lines.slice(0, -1).map((line) => JSON.parse(line));
    const all = (event: Note['event']) => notes.filter((note) => note.event === event);
    return { name, all, isRunning: all('exited').length === 0 };
  });
}

/** How many notes of each kind each worker has made, since a failed test leaves no files. */
function describeWorkers(): string {
  const events = ['ready', 'sent', 'deleted', 'has', 'gap', 'exited'] as const;
  return readWorkers()
    .map(({ name, all }) => `${name}: ${events.map((one) => `${all(one).length} ${one}`)}`)
    .join('\n');
}

/** The messages and keys that a running worker lacks, of all that were sent before a time. */
function missingAt(beforeMs: number): string[] {
  const workers = readWorkers();
  const sent = workers.flatMap(({ all }) => all('sent')).filter(({ atMs }) => atMs < beforeMs);
  return workers.flatMap(({ name, all, isRunning }) => {
    const lacking = (event: Note['event'], sinceMs: number) => {
      const keys = new Set(all(event).map(({ key }) => key));
      const missing = sent.filter(({ key, atMs }) => atMs > sinceMs && !keys.has(key));
      return missing.map(({ key }) => `${name} lacks "${event} ${key}"`);
    };
    const readyMs = all('ready')[0]?.atMs ?? Infinity;
    return isRunning ? [...lacking('deleted', readyMs), ...lacking('has', 0)] : [];
  });
}

test('two hosts with three workers each lose no message or key in a reload by pm2', async (context) => {
  skipFor(context, whyNoHosts());
  cpSync(join(root, 'test/platforms/pm2-server.js'), join(project, 'server.mjs'));
  mkdirSync(join(project, 'notes'));
  const [start = '', reload = '', stop = ''] = linesOf('sh pm2');
  const lan = await Lan.create();
  lan.point('web', 11, 12);
  const machines = await Promise.all(
    [11, 12].map(async (number) => {
      const host = await lan.addHost(number);
      const own = { PM2_HOME: join(host.folder, 'pm2'), SERVICE: join(project, 'service.mjs') };
      const script = `hostname web${number}; cd '${project}'; ${start}; echo started; exec cat`;
      const daemon = host.start([...isolated, 'sh', '-ec', script], { ...env, ...own });
      await expect.poll(() => daemon.stdout + daemon.stderr, patiently).toMatch(/^started$/m);
      const pm2 = (command: string) => run(host, command, own);
      return { host, pm2 };
    }),
  );
  const errorLogs = () => machines.map(({ host }) => host.sh('cat pm2/logs/*error*.log')).join('');
  const running = () => readWorkers().filter(({ isRunning }) => isRunning);
  const expectAllDelivered = async (workerCount: number) => {
    const senders = () => running().filter(({ all }) => all('sent').length >= 20);
    await expect
      .poll(() => senders().length, patiently)
      .toBe(workerCount)
      .catch((cause) => {
        const text = `Not ${workerCount} workers send.\n${describeWorkers()}\n${errorLogs()}`;
        throw new Error(text, { cause });
      });
    const nowMs = Date.now();
    await expect.poll(() => missingAt(nowMs).slice(0, 5), patiently).toEqual([]);
  };

  await expect.poll(() => running().length, patiently).toBe(6);
  write('traffic', '');
  await expectAllDelivered(6);
  for (const { pm2 } of machines) {
    await pm2(reload);
    await expectAllDelivered(6);
  }
  const [first, second] = machines as [(typeof machines)[0], (typeof machines)[0]];
  await first.pm2(stop);
  await expectAllDelivered(3);
  // A new member needs only the given port, although the worker that had it is gone.
  const guest = first.host.start(
    [...hearsay, 'peer', '--profile=lan', '--connect=web:7000', '--log-format=json'],
    env,
  );
  const joined = () => guest.records('member').filter(({ change }) => change === 'join');
  await expect.poll(() => joined().length, patiently).toBe(3);
  await guest.end();

  const workers = readWorkers();
  expect([workers.length, workers.flatMap(({ all }) => all('gap'))]).toEqual([12, []]);
  // A worker rightly warns if the other host has yet to start, or if this machine is too busy.
  const isAboutTime = (line: string) =>
    /'(NOT_JOINED|HANDSHAKE_SLOW|LINK_STALLED)'|still fetching the maps/.test(line);
  const errors = errorLogs().split('\n');
  expect(errors.filter((line) => line !== '' && !isAboutTime(line))).toEqual([]);
  await second.pm2(stop);
  expect(running()).toEqual([]);
}, 600_000);

test.for([
  ['is not ready in time', env.HEARSAY_SECRET, "code: 'TIMEOUT'"],
  ['cannot create its peer', 'short', "code: 'INVALID_OPTION'"],
])('pm2 replaces a worker that %s', async ([, secret = '', error = ''], context) => {
  skipFor(context, whyNoHosts());
  const service = linesOf('js service.mjs').join('\n');
  write('impatient.mjs', service.replace("timeout: '30s'", "members: 2, timeout: '100ms'"));
  const lan = await Lan.create();
  lan.point('web', 11);
  const host = await lan.addHost(11);
  const script = `cd '${project}'; pm2 start impatient.mjs -i 1; exec cat`;
  const own = { PM2_HOME: join(host.folder, 'pm2'), HEARSAY_SECRET: secret };
  host.start([...isolated, 'sh', '-ec', script], { ...env, ...own });
  const log = () => host.sh('cat pm2/logs/*error*.log 2> /dev/null || true');
  await expect.poll(() => log().split(error).length - 1, patiently).toBeGreaterThan(1);
});

test('Next.js builds the recipe of production.md, and its routes share one peer', async (context) => {
  skipFor(context, whyNoHosts());
  write('instrumentation.js', linesOf('js instrumentation.js').join('\n'));
  for (const name of ['a', 'b']) {
    const body = `await globalThis.service.invalidate('${name}'); return new Response('done');`;
    write(`app/${name}/route.js`, `export async function POST() { ${body} }`);
  }
  const lan = await Lan.create();
  lan.point('web', 11, 12);
  const [server, other] = [await lan.addHost(11), await lan.addHost(12)];
  await run(server, `cd '${project}'; next build`);
  const handler = 'message:cache=echo "$HEARSAY_MESSAGE_TEXT" >> handled';
  const flags = ['--profile=lan', '--connect=web:7000', '--port=7000', '--log-format=json'];
  const member = other.start([...hearsay, 'peer', ...flags, '--on', handler], env);
  const next = server.start(['next', 'start', project], { ...env, NEXT_MANUAL_SIG_HANDLE: 'true' });
  const changes = () => member.records('member').map(({ change }) => change);
  await expect.poll(changes, patiently).toContain('join');
  for (const name of ['a', 'b']) {
    const post = `fetch('http://127.0.0.1:3000/${name}', { method: 'POST' })`;
    expect(await run(server, `node -e "${post}.then((r) => console.log(r.statusText))"`)).toBe(
      'OK\n',
    );
  }
  expect(await next.end('SIGTERM')).toBe(0);
  await expect.poll(() => changes().at(-1), patiently).toBe('left');
  const handled = () => other.sh('touch handled; sort handled');
  await expect.poll(handled, patiently).toBe('a\nb\n');
}, 600_000);

test('a simulated network runs under the fake timers of Jest', async () => {
  const program = `
    import { createNetwork } from 'hearsay/testing';
    test('a message arrives', async () => {
      const network = createNetwork();
      const first = await network.createPeer({ profile: 'lan' });
      const second = await network.createPeer({ profile: 'lan', connect: [first.address] });
      const texts = [];
      first.subscribe('t', ({ text }) => texts.push(text), { concurrency: 1 });
      await second.publish('x', { topic: 't', receipts: true });
      await network.run('1s');
      await network.close();
      expect(texts).toEqual(['x']);
    }, 120_000);`;
  write('jest/network.test.js', program);
  const config = { rootDir: 'jest', transform: {}, fakeTimers: { enableGlobally: true } };
  const jest = ['--experimental-vm-modules', 'node_modules/jest/bin/jest.js', '--json'];
  const words = [...jest, '--config', JSON.stringify(config)];
  const { stdout } = await runWell([process.execPath, ...words], { cwd: project });
  expect(JSON.parse(stdout)).toMatchObject({ numPassedTests: 1 });
});
