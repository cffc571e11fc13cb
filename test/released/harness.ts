/**
 * Runs today's built commands on copies of what a release wrote. This suite imports nothing from
 * the packages, so it stays as it is when their code moves.
 */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  cpSync,
  mkdtempDisposableSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
} from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, onTestFinished, vi } from 'vitest';
import { lastRelease } from './git-history.js';

export const root = fileURLToPath(new URL('../..', import.meta.url));
export const files = join(root, 'test/released/files');

export const releases = readdirSync(files).filter((name) => !name.startsWith('.'));

/** Only its programs must keep working, whereas the stored files of all releases must open. */
export const currentRelease = lastRelease(root);

/** The releases that have a file or folder. */
export function releasesWith(path: string): string[] {
  const found = releases.filter((release) => filesIn(files, release).some(isAt(path)));
  if (found.length === 0) throw new Error(`no release has ${path}`);
  return found;
}

function isAt(path: string): (file: string) => boolean {
  return (file) => file === path || file.startsWith(`${path}/`);
}

/** The files below a folder, sorted, as paths from there. */
export function filesIn(...folder: string[]): string[] {
  return readdirSync(join(...folder), { withFileTypes: true })
    .flatMap((entry) =>
      entry.isDirectory()
        ? filesIn(...folder, entry.name).map((path) => `${entry.name}/${path}`)
        : entry.name,
    )
    .sort();
}

export function read(...path: string[]): string {
  return readFileSync(join(...path), 'utf8');
}

export function readLines(...path: string[]): string[] {
  return read(...path).match(/[^\r\n]+/g) ?? [];
}

export function readJson(...path: string[]) {
  return JSON.parse(read(...path));
}

/** The three students of a release's class. The last one has no adapter. */
export function studentsOf(release: string) {
  const rows = readLines(files, release, 'course/runs/class-class/marks.csv');
  const [, good = '', faulty = '', ungraded = ''] = rows.map((row) => row.split(',')[0]);
  return { good, faulty, ungraded };
}

/** The folder of a student's report within the results of a class. */
export function reportOf(student: string): string {
  return `reports/${student.replace(' ', '-')}`;
}

/** A folder that is removed after the test. */
export function emptyFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'released-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

export function copyOf(release: string, part: string): string {
  const folder = emptyFolder();
  cpSync(join(files, release, part), folder, { recursive: true });
  return folder;
}

/** Unpacks the scenarios, adapters and rubrics that came with a release. */
export function shippedWith(release: string, folder = emptyFolder()): string {
  execFileSync('tar', ['-xzf', join(files, release, 'shipped.tar.gz'), '-C', folder]);
  return folder;
}

/** Each version of each shipped file in a folder, with one release that has that version. */
export function shippedVersions(part: string): { release: string; path: string }[] {
  const byText = releases.flatMap((release) => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'released-'));
    const paths = filesIn(shippedWith(release, folder.path), part).map((name) => `${part}/${name}`);
    return paths.map((path) => [read(folder.path, path), { release, path }] as const);
  });
  return [...new Map(byText).values()];
}

/** The files name ports from 9301 to 9341, partly under signatures. Test files take turns. */
export function takeFixedPorts(): void {
  const turn = createServer();
  const take = () => once(turn.listen(9300, '127.0.0.1'), 'listening');
  beforeAll(
    async () => void (await vi.waitFor(take, { timeout: 240_000, interval: 500 })),
    250_000,
  );
  afterAll(() => void turn.close());
}

/** For `expect.poll`. */
export const patiently = { timeout: 60_000, interval: 50 };

type Variables = Readonly<Record<string, string>>;

/** One line of a log, as `--log-format json` writes it. */
export type LogRecord = { readonly event: string } & Readonly<Record<string, unknown>>;

/** A command that runs. It is killed after the test. */
export class Command {
  readonly lines: string[] = [];
  stderr = '';
  readonly exitCode: Promise<number | null>;
  private hasEnded = false;
  private readonly child: ChildProcess;

  /**
   * @param words a command of Hearsay and its arguments, or `node` and a script.
   * @param folder its working folder, which also has its control sockets.
   */
  constructor(words: string | readonly string[], folder: string, variables: Variables = {}) {
    const [name = '', ...rest] = typeof words === 'string' ? words.split(' ') : words;
    const script = name === 'node' ? [] : [join(root, 'node_modules/.bin', name)];
    const inherited = Object.entries(process.env).filter(([key]) => !key.startsWith('HEARSAY_'));
    const env = { ...Object.fromEntries(inherited), HEARSAY_CONTROL_DIR: folder, ...variables };
    const child = spawn(process.execPath, [...script, ...rest], { cwd: folder, env });
    createInterface({ input: child.stdout }).on('line', (line) => this.lines.push(line));
    child.stderr.setEncoding('utf8').on('data', (text) => {
      this.stderr += text;
    });
    this.child = child;
    this.exitCode = once(child, 'close').then(([code]) => {
      this.hasEnded = true;
      return code;
    });
    onTestFinished(async () => {
      await this.end('SIGKILL');
    });
  }

  /** Its output, if that is one JSON object a line. */
  get records(): LogRecord[] {
    return this.lines.map((line) => JSON.parse(line));
  }

  /** Waits for a line of JSON with these values. */
  async printed(values: object): Promise<void> {
    const check = () =>
      expect(this.records, this.stderr).toContainEqual(expect.objectContaining(values));
    await vi.waitFor(() => void (this.hasEnded || check()), patiently);
    check();
  }

  type(line: string): void {
    this.child.stdin?.write(`${line}\n`);
  }

  end(signal: NodeJS.Signals = 'SIGTERM'): Promise<number | null> {
    this.child.kill(signal);
    return this.exitCode;
  }
}

/** Starts a seed or a peer that logs JSON, and waits until it runs. */
export async function startNode(
  words: string | readonly string[],
  folder: string,
  variables: Variables = {},
) {
  const node = new Command(words, folder, { HEARSAY_LOG_FORMAT: 'json', ...variables });
  await node.printed({ event: expect.stringMatching(/-started$/) });
  const started = node.records.find(({ event }) => event.endsWith('-started')) as LogRecord;
  return Object.assign(node, { started, address: started.address as string });
}

/** Runs a command to its end, which must have this exit code. */
export async function run(words: string | readonly string[], folder: string, exitCode = 0) {
  const command = new Command(words, folder);
  const code = await command.exitCode;
  const stdout = command.lines.join('\n');
  expect(code, `${words}\n${stdout}\n${command.stderr}`).toBe(exitCode);
  return { stdout, stderr: command.stderr, json: () => JSON.parse(stdout) };
}
