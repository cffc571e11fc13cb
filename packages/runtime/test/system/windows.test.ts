/** What Wine cannot show: virus scanners, reserved ports, and what the real cmd would be given. */
import { readFileSync, renameSync, type Stats, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { followFakeTimers } from '../../../../test/kit/fake-time.js';
import { scratchFolder } from '../../../../test/kit/folders.js';
import { openPeerStoreFile } from '../../src/files/peer-store-file.js';
import { limitsOrWarn } from '../../src/sockets/connection-limits.js';
import { describeListenErrors } from '../../src/sockets/listen.js';
import { launchFor, typedPath } from '../../src/system/command-line.js';
import { isSameFile } from '../../src/system/files.js';
import { openLines } from '../line-file.js';

followFakeTimers();

vi.mock('../../src/system/system.js', async (importOriginal) => {
  const { platform } = process;
  Object.defineProperty(process, 'platform', { value: 'win32' });
  const loaded = await importOriginal();
  Object.defineProperty(process, 'platform', { value: platform });
  return loaded;
});
vi.mock('node:fs', async (importOriginal) => {
  const fs = await importOriginal<typeof import('node:fs')>();
  return { ...fs, renameSync: vi.fn(fs.renameSync) };
});
afterEach(() => {
  vi.resetAllMocks();
  vi.useRealTimers();
});

function held(): never {
  throw Object.assign(new Error('EPERM'), { code: 'EPERM' });
}

test('a journal waits for a brief hold on its file, and recovers from a long one', async () => {
  const path = join(scratchFolder(), 'data');
  const { file: journal } = await openLines(path);
  vi.mocked(renameSync).mockImplementationOnce(held).mockImplementationOnce(held);
  expect(journal.replace('two\n')).toBe(true);
  vi.mocked(renameSync).mockImplementation(held);
  expect(journal.replace('three\n')).toBe(false);
  expect(readFileSync(path, 'utf8')).toMatch(/two\n#.*\n$/);
  vi.resetAllMocks();
  expect([journal.replace('four\n'), journal.append('five\n')]).toEqual([true, true]);
  expect(readFileSync(path, 'utf8')).toMatch(/four\n#.*\nfive\n#.*\n$/);
});

test('known peers are still saved while another program keeps their file open', () => {
  const path = join(scratchFolder(), 'known');
  const opened = openPeerStoreFile(path, expect.unreachable);
  if (!opened.ok) throw new Error(opened.error);
  onTestFinished(() => opened.value.close());
  vi.mocked(renameSync).mockClear().mockImplementation(held);
  vi.setSystemTime(Date.now() + 86_400_000);
  for (const id of ['127.0.0.1:1', '127.0.0.1:2'])
    opened.value.savePeer({ id, fingerprint: undefined });
  expect(renameSync).toHaveBeenCalled();
  expect(readFileSync(path, 'utf8')).toContain('127.0.0.1:2');
});

test('a file is the same although Node reports two devices for it', () => {
  const stats = (dev: number, ino: number) => ({ dev, ino }) as Stats;
  expect(isSameFile(stats(0, 7), stats(9, 7))).toBe(true);
  expect(isSameFile(stats(9, 8), stats(9, 7))).toBe(false);
});

test('a dial waits for a refusal that takes two seconds', () => {
  expect(limitsOrWarn('peer', () => {}).dialMs).toBe(3_000);
});

test('a reserved port is explained by Hyper-V, and not by missing rights', () => {
  const text = describeListenErrors([{ address: { ip: '127.0.0.1', port: 5001 }, code: 'EACCES' }]);
  expect(text).toMatch(/Hyper-V.*excludedportrange.*choose another port with --port$/);
});

test('a path in a hint has quotes that cmd knows', () => {
  expect(['logs\\a.txt', 'my logs'].map(typedPath)).toEqual(['logs\\a.txt', '"my logs"']);
});

function launch(line: string, text: string) {
  const folder = scratchFolder();
  for (const name of ['node.exe', 'echo.exe', 'cmd.exe', 'powershell.exe', 'deploy.cmd'])
    writeFileSync(join(folder, name), '');
  return launchFor(line, { PATH: folder }, { TEXT: text });
}

test.each([...'"&|<>^%!();$`\n'])(
  'a text with %j reaches a program whole, but no shell',
  (sign) => {
    const text = `a ${sign} b`;
    const direct = { shell: false, args: ['my file.js', text], env: { TEXT: text } };
    expect(launch('node "my file.js" %text%', text)).toMatchObject(direct);
    for (const line of ['deploy', 'cmd /c deploy', 'node a.js | deploy']) {
      const { env, warning } = launch(line, text);
      expect([env.TEXT, warning]).toEqual([
        undefined,
        expect.stringContaining('does not get TEXT'),
      ]);
    }
    for (const line of ['echo "%TEXT%"', 'deploy "%TEXT%"', 'powershell a.ps1 "%TEXT%"'])
      expect(() => launch(line, text)).toThrow('cmd does not get TEXT');
  },
);

test('cmd gets a plain variable of up to 8,191 characters, and a longer one is reported', () => {
  const text = 'ü'.repeat(8_191 - 'TEXT='.length);
  expect(launch('deploy', text).env.TEXT).toBe(text);
  expect(launch('deploy', `${text}a`).warning).toContain('too long');
});
