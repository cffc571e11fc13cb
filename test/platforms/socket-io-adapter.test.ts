/**
 * Three processes of the example's server serve real socket.io clients. They are joined by
 * examples/socket-io-adapter/adapter.js.
 */
import { join } from 'node:path';
import { io } from 'socket.io-client';
import { expect, onTestFinished, test } from 'vitest';
import { root } from '../kit/folders.js';
import { freePort } from '../kit/ports.js';
import { Program } from '../kit/programs.js';
import { Markdown } from '../markdown.js';

const script = join(root, 'examples/socket-io-adapter/server.js');
const numbers = (count: number) => Array.from({ length: count }, (_, index) => index);

async function startServer(words: readonly string[]) {
  const program = new Program([process.execPath, script, ...words]);
  await program.printed();
  return Object.assign(program, { words, url: /http:\S+/.exec(program.stdout)?.[0] as string });
}

type Server = Awaited<ReturnType<typeof startServer>>;

/** Runs the commands of the example's README, with free ports. */
async function startServers() {
  const lines = new Markdown('examples/socket-io-adapter/README.md').blocks[0]?.lines ?? [];
  const ports = new Map<string, string>();
  const servers: Server[] = [];
  for (const line of lines) {
    const [node, file, ...shown] = line.split(' ');
    expect([node, file]).toEqual(['node', 'server.js']);
    for (const port of shown) if (!ports.has(port)) ports.set(port, `${await freePort()}`);
    servers.push(await startServer(shown.map((port) => ports.get(port) as string)));
  }
  expect(servers).toHaveLength(3);
  return servers as [Server, Server, Server];
}

class Client {
  readonly socket;
  /** What the others have said, by their name. */
  readonly heard: Record<string, unknown[]> = {};
  readonly missed: number[] = [];
  polls = 0;
  votes = true;

  constructor(server: Server, name: string, room: string) {
    const options = { auth: { name, room }, transports: ['websocket'], reconnection: false };
    this.socket = io(server.url, { ...options, forceNew: true });
    onTestFinished(() => void this.socket.close());
    this.socket.on('said', (author, content) => {
      this.heard[author] ??= [];
      this.heard[author].push(content);
    });
    this.socket.on('missed', (count) => this.missed.push(count));
    this.socket.on('vote', (reply) => {
      this.polls += 1;
      if (this.votes) reply(name);
    });
  }

  say(contents: readonly unknown[]): void {
    for (const content of contents) this.socket.emit('say', content);
  }

  /** The sorted names, or the server's error. */
  async ask(event: 'who' | 'poll'): Promise<unknown> {
    const answer = await this.socket.emitWithAck(event);
    return Array.isArray(answer) ? answer.sort() : answer;
  }

  async untilRoomHas(...names: string[]): Promise<void> {
    await expect.poll(() => this.ask('who')).toEqual(names);
  }
}

/** Each server has a client in the red room. The second server also has one in the blue room. */
async function startChat() {
  const servers = await startServers();
  const a = new Client(servers[0], 'a', 'red');
  const b = new Client(servers[1], 'b', 'red');
  const c = new Client(servers[2], 'c', 'red');
  const blue = new Client(servers[1], 'blue', 'blue');
  for (const client of [a, b, c]) await client.untilRoomHas('a', 'b', 'c');
  await blue.untilRoomHas('blue');
  return { servers, a, b, c, blue };
}

/** Texts and bytes. Every 100th is too large to travel inside a batch. */
function contentAt(index: number): string | Buffer {
  if (index % 100 === 99) return `${index} `.padEnd(100_000, 'x');
  return index % 2 === 0 ? `${index}` : Buffer.from(`${index}`);
}

test('rooms, acknowledgements, fetchSockets and order hold while one of three servers is killed', async () => {
  const { servers, a, b, c, blue } = await startChat();
  const contents = numbers(900).map(contentAt);
  expect(await a.ask('poll')).toEqual(['b', 'c']);
  for (const client of [a, b, c]) client.say(contents.slice(0, 300));
  const first = contents.slice(0, 300);
  await expect.poll(() => c.heard).toEqual({ a: first, b: first });
  await expect.poll(() => [a.heard.c, b.heard.c]).toEqual([first, first]);

  // The third server has counted its client for this poll, and dies before the client answers.
  c.votes = false;
  const countedPoll = a.ask('poll');
  await expect.poll(() => c.polls).toBe(2);
  expect(await a.ask('who')).toEqual(['a', 'b', 'c']);
  for (const client of [a, b, c]) client.say(contents.slice(300, 600));
  await expect.poll(() => a.heard.c?.length, { interval: 1 }).toBeGreaterThan(300);
  await servers[2].end('SIGKILL');
  const answers = Promise.all([countedPoll, b.ask('poll'), a.ask('who'), b.ask('who')]);
  for (const client of [a, b]) client.say(contents.slice(600));
  expect(await answers).toEqual([['b'], ['a'], ['a', 'b'], ['a', 'b']]);

  await expect.poll(() => [a.heard.b, b.heard.a]).toEqual([contents, contents]);
  // Both survivors get the same messages of the killed server, and none is missing in between.
  await expect.poll(() => a.heard.c?.length === b.heard.c?.length).toBe(true);
  for (const { heard } of [a, b]) expect(heard.c).toEqual(contents.slice(0, heard.c?.length));

  const restarted = await startServer(servers[2].words);
  const d = new Client(restarted, 'd', 'red');
  for (const client of [a, b, d]) await client.untilRoomHas('a', 'b', 'd');
  expect(await d.ask('poll')).toEqual(['a', 'b']);
  expect(await servers[1].end('SIGTERM')).toBe(0);
  expect(await a.ask('poll')).toEqual(['d']);

  expect([blue.heard, blue.polls, d.heard]).toEqual([{}, 0, {}]);
  expect([a, b, d].flatMap(({ missed }) => missed)).toEqual([]);
  expect([...servers, restarted].map(({ stderr }) => stderr)).toEqual(['', '', '', '']);
});
