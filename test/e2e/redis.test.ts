/** The same random commands go to a real Redis server and to peers, whose replies must agree. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Random } from '@hearsay/common/random';
import { expect, onTestFinished, test } from 'vitest';
import { createPeer } from '../../packages/library/src/index.js';
import { scratchFolder } from '../kit/folders.js';
import { skipFor, whyMissing } from '../kit/missing-tools.js';
import { freePort } from '../kit/ports.js';
import { Program, runWell } from '../kit/programs.js';
import { RedisConnection } from '../kit/redis-connection.js';
import { plain, type Reply, request } from '../kit/resp.js';

const password = 'right';
const debianPython = '/usr/bin/python3';
const clientCount = 4;
const stepCount = 2_500;
const channels = ['a', 'b', 'ab', 'a-]', 'a b\r\n', '', 'caf\xc3\xa9', '\xff\0', 'a'.repeat(300)];
const shortContents = ['', 'text', 'caf\xc3\xa9', '\xef\xbb\xbf', '\xc3\0\r\n'];

/** Requests that change a connection or are wrong. Those of Redis 7.2 and later are left out. */
const others = [
  ...['hello', 'hello 2', 'hello 3', 'HELLO 3', 'hello 4', 'hello x', 'hello 3 setname n'],
  ...['hello 2 x', 'hello 3 auth default', `hello 3 auth default ${password}`, 'hello 2 auth a b'],
  ...[`auth ${password}`, `auth default ${password}`, 'auth x', 'auth a b', 'auth a b c', 'auth'],
  ...['ping', 'ping a', 'ping a b', 'echo a', 'echo', 'reset', 'reset a', 'publish a', 'subscribe'],
  ...['select 0', 'select 15', 'select 16', 'select -1', 'select x', 'select 01', 'select'],
  ...['client getname', 'client setname n', 'client setname \xe9', 'client setname ', 'client'],
  ...['client x', 'client id 1', 'client reply on', 'client reply x', 'client no-evict on'],
  ...['pubsub', 'pubsub x', 'pubsub numpat', 'PubSub NumPat a', 'pubsub channels a b'],
  ...['client tracking off', 'client tracking x', 'client list type x', 'client list id x'],
  ...['client list x', 'command count a', 'command x', 'exec', 'exec a', 'discard'],
].map((line) => line.split(' '));

/** One step is several requests in one write. */
function randomStep(random: Random, contents: readonly string[]): string[][] {
  const pick = <T>(items: readonly T[]) => items[random.below(items.length)] as T;
  const some = (max: number, make: () => string) =>
    Array.from({ length: random.below(max + 1) }, make);
  const channel = () => pick(channels);
  const pattern = () => pick(['*', 'a*', 'caf??', some(6, () => pick([...'ab*?[]^-\\'])).join('')]);
  const publish = () => [pick(['publish', 'PUBLISH', 'spublish']), channel(), pick(contents)];
  return pick<() => string[][]>([
    () => [[pick(['subscribe', 'ssubscribe']), channel(), ...some(2, channel)]],
    () => [['psubscribe', pattern(), ...some(1, pattern)]],
    () => [[pick(['unsubscribe', 'sunsubscribe']), ...some(2, channel)]],
    () => [['punsubscribe', ...some(1, pattern)]],
    () => [publish()],
    () => [publish(), publish()],
    () => [['pubsub', pick(['numsub', 'shardnumsub']), ...some(3, channel)]],
    () => [['pubsub', pick(['channels', 'shardchannels']), ...some(1, pattern)]],
    () => [
      // With RESP 3, Redis 7.0 would put a message to the client itself into the reply to EXEC.
      ['hello', '2'],
      ['multi'],
      publish(),
      pick([['echo', 'a'], ['echo'], ['multi']]),
      [pick(['exec', 'discard'])],
    ],
    () => [
      ['client', 'reply', 'skip'],
      ['select', '1'],
    ],
    () => [pick(others)],
    () => [pick(others)],
  ])();
}

const isMessage = (reply: Reply) => Array.isArray(reply) && /^\$[ps]?message$/.test(`${reply[1]}`);
const sorted = (items: readonly Reply[]) => items.map((one) => JSON.stringify(one)).sort();

/** Leaves out what Redis does not define: version, IDs, modules, and the order of its tables. */
function comparable(replies: readonly Reply[], requests: string[][]): unknown {
  const [name, second] = requests[0] ?? [];
  const [first = '', ...rest] = replies;
  if (!Array.isArray(first)) return [first.replace('HELLO <proto> AUTH', 'HELLO AUTH'), ...rest];
  if (/^hello$/i.test(`${name}`))
    return [first.with(4, 'version').with(8, 'id').with(14, 'modules'), ...rest];
  if (/channels$/.test(`${second}`)) return sorted(first);
  if (!/unsubscribe$/.test(`${name}`) || second !== undefined) return replies;
  const all = replies as Reply[][];
  return [sorted(all.map((one) => one[2] as Reply)), all.map((one) => one.with(2, ''))];
}

/** A PING follows the requests, and brings all messages that were published before. */
async function exchange(client: RedisConnection, requests: string[][]) {
  const sent = [...requests, ['ping'], ['spublish']];
  client.socket.write(Buffer.concat(sent.map((one) => request(...one))));
  const all: Reply[] = [];
  // The error for the last request is the same in every state of the connection.
  while (!/number of arguments for 'spublish'/.test(`${all.at(-1)}`)) all.push(await client.next());
  const replies = all.filter((one) => !isMessage(one)).slice(0, -2);
  return { replies: comparable(replies, requests), messages: all.filter(isMessage) };
}

async function startRedis(flags: readonly string[]): Promise<string> {
  const port = await freePort();
  const words = ['redis-server', '--bind', '127.0.0.1', '--port', `${port}`, '--save', ''];
  await new Program([...words, ...flags]).printed('Ready to accept connections');
  return `redis://127.0.0.1:${port}`;
}

async function startPeers(count: number, hasPassword: boolean): Promise<(string | undefined)[]> {
  const folder = scratchFolder();
  const redisPasswordFile = hasPassword ? join(folder, 'password') : undefined;
  if (redisPasswordFile) writeFileSync(redisPasswordFile, password);
  const [connect, urls]: [string[], (string | undefined)[]] = [[], []];
  while (urls.length < count) {
    const options = {
      profile: 'lan',
      host: '127.0.0.1',
      redis: 0,
      ...(redisPasswordFile && { redisPasswordFile }),
    } as const;
    const peer = await createPeer({ ...options, connect });
    onTestFinished(() => peer.close());
    connect.push(peer.address);
    urls.push(peer.redisUrl);
    await peer.ready({ members: urls.length });
  }
  return urls;
}

test.for([
  { peerCount: 1, hasPassword: false, seed: 1 },
  { peerCount: 1, hasPassword: true, seed: 2 },
  { peerCount: 3, hasPassword: false, seed: 3 },
])(
  'clients of $peerCount peers get the replies and messages of Redis (password: $hasPassword)',
  async ({ peerCount, hasPassword, seed }, context) => {
    skipFor(context, whyMissing('redis-server'));
    const redisUrl = await startRedis(hasPassword ? ['--requirepass', password] : []);
    const peerUrls = await startPeers(peerCount, hasPassword);
    const sides = [[redisUrl], peerUrls].map((urls) =>
      Array.from(
        { length: clientCount + peerCount },
        (_, n) => new RedisConnection(urls[n % urls.length]),
      ),
    );
    // A new subscriber may also get a message that was still on its way. Each peer has a further
    // subscriber, whose PING after each step sees to it that none is.
    for (const client of sides.flatMap((clients) => clients.slice(clientCount)))
      await exchange(client, [
        ['auth', password],
        ['subscribe', 'idle'],
      ]);
    const random = new Random(seed);
    // A long request before the password would end the connection.
    const contents = [...shortContents, '\xfe'.repeat(hasPassword ? 2_000 : 40_000)];
    let messageCount = 0;
    for (let step = 0; step < stepCount; step += 1) {
      const [actor, drawn] = [random.below(clientCount), randomStep(random, contents)];
      // With RESP 2 a subscriber cannot publish, so the first client never subscribes.
      const isBarred = actor === 0 && /^[ps]?subscribe$/.test(`${drawn[0]?.[0]}`);
      const requests = isBarred ? [['auth', password]] : drawn;
      const [expected, actual] = await Promise.all(
        sides.map(async (clients) => {
          const own = await exchange(clients[actor] as RedisConnection, requests);
          const all = await Promise.all(clients.map((client) => exchange(client, [])));
          all[actor]?.messages.push(...own.messages);
          return { replies: own.replies, messages: all.map(({ messages }) => sorted(messages)) };
        }),
      );
      const shown = requests.map((words) => plain(['', ...words]).slice(0, 80));
      expect(actual, `step ${step}: ${JSON.stringify(shown)}`).toEqual(expected);
      messageCount += expected?.messages.flat().length ?? 0;
    }
    expect(messageCount).toBeGreaterThan(100);
  },
);

test("Debian's redis-py subscribes and publishes as a client for Redis Cluster", async (context) => {
  const hasClient = spawnSync(debianPython, ['-c', 'import redis']).status === 0;
  skipFor(context, hasClient ? undefined : 'python3-redis is not installed');
  const [url = ''] = await startPeers(1, false);
  const program = `import redis
cluster = redis.RedisCluster.from_url('${url}', read_from_replicas=True)
listener = cluster.pubsub()
listener.subscribe('news')
listener.get_message(timeout=30)
print(cluster.publish('news', 'hello'), listener.get_message(timeout=30)['data'].decode())
print(redis.Redis.from_url('${url}').client_info()['multi'])`;
  expect((await runWell([debianPython, '-c', program])).stdout).toBe('1 hello\n-1\n');
});
