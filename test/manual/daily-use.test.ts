/** Types the commands of docs/guides/members-topics-queries.md, and checks their effects. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { DailySession } from '../e2e/control-harness.js';
import { type Block, Markdown } from '../markdown.js';

const document = new Markdown('docs/guides/members-topics-queries.md');
const usedBlocks = new Set<Block>();

function blockWith(text: string): Block {
  const block = document.blocks.find(({ lines }) => lines.some((line) => line.includes(text)));
  if (block === undefined) throw new Error(`no block has "${text}"`);
  usedBlocks.add(block);
  return block;
}

/** The lines in any order, without times. */
function shapeOf(output: string): string[] {
  const varying = /^\d{4}-\S+ \S+ | +[\d.]+ ?m?s\b/gm;
  return output.trim().replace(varying, ' ').replace(/ +/g, ' ').split('\n').sort();
}

/** A reader of the document, in an empty folder. */
async function beginReading() {
  const session = new DailySession();
  const read = (name: string) => readFileSync(join(session.folder, name), 'utf8');
  onTestFinished(async () => {
    // A restarted peer belongs to no command of the session.
    await session.run('hearsay leave --peer ops; hearsay leave --peer web-2');
    await session.end();
  });
  await session.begin();

  /** Types a block. After a command with `&`, the reader waits until it has begun its work. */
  async function type(text: string): Promise<() => string> {
    const printed: { stdout: string; stderr?: string }[] = [];
    const script = blockWith(text).lines.join('\n');
    for (const command of script.match(/^.*<<'END'\n[\s\S]*?\nEND$|^.+$/gm) ?? []) {
      if (!command.endsWith(' &')) {
        const result = await session.run(command);
        printed.push(result.exit === 0 ? result : { stdout: result.transcript });
        continue;
      }
      const running = session.start(command.slice(0, -2));
      const [, port] = /(600\d)/.exec(command) ?? [];
      const hasBegun = () => (port ? existsSync(session.socketOf(+port)) : running.stderr !== '');
      await expect.poll(hasBegun).toBe(true);
      printed.push({
        get stdout() {
          return running.stdout;
        },
      });
    }
    return () => printed.map(({ stdout, stderr = '' }) => stdout + stderr).join('');
  }

  const shownAfter = (text: string) => {
    const output = document.blocks[document.blocks.indexOf(blockWith(text)) + 1] as Block;
    return shapeOf(session.localize(output.lines.join('\n')));
  };
  const outputOf = async (text: string) => shapeOf((await type(text))());
  const expectShown = async (text: string) =>
    expect(await outputOf(text)).toEqual(shownAfter(text));
  const repeatUntilShown = (text: string) =>
    expect.poll(() => outputOf(text)).toEqual(shownAfter(text));

  return { session, read, type, shownAfter, expectShown, repeatUntilShown };
}

/** A reader who has started the network of web servers. */
async function beginWithWebServers() {
  const reader = await beginReading();
  expect((await reader.type('cat > web.sh'))()).toBe('');
  await reader.repeatUntilShown('hearsay members');
  return reader;
}

test('a message on a topic goes from one peer to the other', async () => {
  const { session, type, shownAfter } = await beginReading();
  await type('--name ci');
  const members = async () => (await session.run('hearsay members --peer ci')).stdout;
  await expect.poll(members).toContain('chat');
  const monitored = await type('monitor --peer chat');
  const published = await type('build 17');
  const printed = () => shapeOf(published() + monitored());
  await expect.poll(printed).toEqual(shownAfter('build 17'));
  expect((await type('leave --peer chat'))()).toBe('chat has left\nci has left\n');
});

test('a configuration is rolled out to all web servers, and to no other peer', async () => {
  const { session, read, expectShown, repeatUntilShown } = await beginWithWebServers();
  await expectShown('--file app.conf');
  await repeatUntilShown('ask config');
  expect([read('web-1.conf'), read('web-2.conf')]).toEqual(['workers = 8\n', 'workers = 8\n']);
  expect(read(session.localize('logs/peerlog_6001.txt'))).not.toContain(' delivered ');
});

test('a peer that died is restarted once, and those that leave stay down', async () => {
  const { session, read, type, shownAfter, repeatUntilShown } = await beginWithWebServers();
  const pidBefore = read('web-2.pid');
  const printed = await type('cat > restart.sh');
  expect((await type('kill -9'))()).toBe('');
  const events = () => shapeOf(printed()).filter((line) => !line.startsWith(' suspect'));
  await expect.poll(events).toEqual(shownAfter('kill -9'));
  await repeatUntilShown('hearsay members');
  expect(read('web-2.pid')).not.toBe(pidBefore);
  const left = await type('leave --peer web-1');
  expect(left()).toBe('web-1 has left\nweb-2 has left\nops has left\n');
  const log = read(session.localize('logs/peerlog_6001.txt'));
  expect(log.match(/ handler-(ended|failed) on=dead/g)).toEqual([' handler-ended on=dead']);
  expect(readdirSync(session.sockets)).toEqual([]);
});

test('the tests above have run every script of the document', () => {
  const scripts = document.blocks.filter(({ info }) => info === 'sh daily');
  expect(scripts.filter((block) => !usedBlocks.has(block))).toEqual([]);
});
