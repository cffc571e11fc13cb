/** The control socket, the commands that use it and handlers work as they were released. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ControlClient, including } from './control-client.js';
import { Command, emptyFolder, patiently, read, run, startNode } from './harness.js';

const aNumber = expect.any(Number);
const aText = expect.any(String);

/** Two peers in a mesh, `admin` and `web`, which have met. */
async function startTwo(...flagsOfWeb: string[]) {
  const folder = emptyFolder();
  const mesh = ['peer', '--overlay', 'mesh'];
  const admin = await startNode([...mesh, '--name', 'admin'], folder);
  const web = await startNode(
    [
      ...[...mesh, '--connect', admin.address, '--name', 'web', '--tag', 'role=web'],
      ...['--topic', 'builds', '--on', 'query:load=printf low', ...flagsOfWeb],
    ],
    folder,
  );
  const clientOf = ({ address }: { address: string }) =>
    new ControlClient(join(folder, `${address.replace(':', '_')}.sock`));
  const client = clientOf(admin);
  const members = async () => (await client.request('members')).result;
  await expect.poll(members, patiently).toMatchObject([{ name: 'admin' }, { name: 'web' }]);
  return { folder, admin, web, client, clientOf };
}

test('the socket greets, and answers ping, members, ask and setTags', async () => {
  const { admin, web, client } = await startTwo();
  expect(client.lines[0]).toMatchObject({ protocol: 1, address: admin.address, name: 'admin' });
  expect((await client.request('ping')).result).toEqual({});

  const alive = { status: 'alive', version: aText };
  expect((await client.request('members')).result).toMatchObject([
    { ...alive, address: admin.address, name: 'admin', tags: {} },
    { ...alive, address: web.address, name: 'web', tags: { role: 'web' }, rttMs: aNumber },
  ]);

  const answer = { name: 'web', address: web.address, text: 'low', ms: aNumber };
  const query = { text: 'load', tags: { role: 'web' }, timeoutMs: 30_000 };
  expect(await client.request('ask', query)).toMatchObject({
    updates: [answer],
    result: { answers: [answer], silent: [], dead: [], ms: aNumber },
  });
  expect(await client.request('ask', { ...query, text: 'other' })).toMatchObject({
    result: { answers: [{ name: 'web', text: '', error: 'no handler' }] },
  });

  const setTags = async (tags: object) => (await client.request('setTags', { tags })).result;
  expect(await setTags({ role: 'db', zone: 'a' })).toEqual({ role: 'db', zone: 'a' });
  expect(await setTags({ role: null })).toEqual({ zone: 'a' });
});

test('monitor reports what publish, ask, setTags and leave do', async () => {
  const { admin, web, client, clientOf } = await startTwo();
  const monitor = clientOf(web);
  expect((await monitor.request('monitor')).result).toMatchObject({ topics: ['builds'] });
  const heard = (message: object) =>
    monitor.received({
      event: 'message',
      message: {
        author: admin.address,
        receivedFrom: aText,
        sentAt: aNumber,
        id: aText,
        ...message,
      },
    });

  expect((await client.request('publish', { text: 'Grüße' })).result).toMatchObject({ sentTo: 1 });
  await heard({ text: 'Grüße' });

  const onTopic = await client.request('publish', { text: 'two\nlines', topic: 'builds' });
  expect(onTopic.result).toMatchObject({ sentTo: 1, recipients: 1 });
  await heard({ text: 'two\nlines', topic: 'builds' });

  const base64 = Buffer.from([0, 1, 255]).toString('base64');
  const large = await client.request('publish', { base64, timeoutMs: 30_000 });
  expect(large.result).toMatchObject({ sentTo: 1, recipients: 1, deliveredTo: 1, missing: [] });
  expect(large.updates).toContainEqual(
    including({ bytes: 3, sentBytes: 3, deliveredTo: 1, recipients: 1 }),
  );
  await heard({ base64, bytes: 3 });

  const text = 'long '.repeat(1_000);
  await client.request('publish', { text });
  await heard({ text, bytes: 5_000 });

  await client.request('ask', { text: 'load', timeoutMs: 30_000 });
  const query = { text: 'load', author: admin.address, id: aText, timeoutMs: aNumber };
  await monitor.received({ event: 'query', query });

  await client.request('setTags', { tags: { zone: 'a' } });
  const member = { address: admin.address, name: 'admin', tags: { zone: 'a' } };
  await monitor.received({ event: 'update', member: { ...member, status: 'alive' } });

  expect((await client.request('leave')).result).toEqual({});
  expect(await admin.exitCode).toBe(0);
  await monitor.received({ event: 'left', member: { ...member, status: 'left' } });
});

test('the socket publishes a short text with control characters and without a topic', async () => {
  const { web, client, clientOf } = await startTwo();
  const monitor = clientOf(web);
  await monitor.request('monitor');
  for (const text of ['two\nlines', 'a zero\0']) await client.request('publish', { text });
  await monitor.received({ event: 'message', message: { text: 'two\nlines', bytes: 9 } });
  await monitor.received({ event: 'message', message: { base64: btoa('a zero\0'), bytes: 7 } });
});

test('the socket answers request and forget, and gives receipts', async () => {
  const { client } = await startTwo();
  const requests: [method: string, params: object, result: object][] = [
    ['request', { member: 'web', text: 'load', timeoutMs: 30_000 }, { name: 'web', text: 'low' }],
    ['request', { tags: { role: 'web' }, text: 'load' }, { name: 'web', text: 'low' }],
    ['forget', { address: '127.0.0.1:9' }, { address: '127.0.0.1:9', wasKnown: false }],
    ['publish', { text: 'green', receipts: true }, { deliveredTo: 1, missing: [] }],
    ['monitor', { gaps: true }, { topics: [] }],
  ];
  for (const [method, params, result] of requests)
    expect(await client.request(method, params)).toMatchObject({ result });
});

test('the socket and the commands set, list, watch and delete the entries of maps', async () => {
  const { folder, admin, web, client, clientOf } = await startTwo();
  const watcher = clientOf(web);
  expect((await watcher.request('mapWatch', { map: 'flags' })).result).toEqual({});
  const entries = [
    { map: 'flags', key: 'a', value: { on: true }, ephemeral: false },
    { map: 'flags', key: 'b', base64: 'AAH/', ephemeral: true },
  ];
  for (const entry of entries) {
    expect((await client.request('mapSet', entry)).result).toMatchObject([entry]);
    await watcher.received({ event: 'change', change: { ...entry, author: admin.address } });
  }
  expect((await watcher.request('mapList')).result).toMatchObject([{ map: 'flags', size: 2 }]);
  expect((await watcher.request('mapList', { map: 'flags' })).result).toMatchObject(entries);
  expect((await client.request('mapDelete', { map: 'flags', key: 'a' })).result).toEqual([]);
  await watcher.received({ event: 'change', change: { key: 'a', deleted: true } });

  const map = (words: string, exitCode = 0) =>
    run(`hearsay map ${words} --peer web`, folder, exitCode);
  await map('get flags a', 1);
  await map('delete flags b', 1);
  expect((await map('set flags a 5 --json')).json()).toMatchObject({ key: 'a', value: 5 });
  expect((await map('get flags a')).stdout).toBe('5');
});

test('a monitor subscribes to a pattern, and a peer does so by its flag', async () => {
  const { web, client, clientOf } = await startTwo('--pattern', 'room:*');
  const monitor = clientOf(web);
  await monitor.request('monitor', { pattern: 'user:*' });
  for (const topic of ['room:1', 'user:é']) {
    const publish = async () => (await client.request('publish', { text: '', topic })).result;
    await expect.poll(publish, patiently).toMatchObject({ recipients: 1 });
    await monitor.received({ event: 'message', message: { text: '', topic } });
  }
});

test('wrong requests get the released error codes, and a client may end its input', async () => {
  const { admin, client, clientOf } = await startTwo();
  const refusals: [method: string, params: object, code: string][] = [
    ['shout', {}, 'INVALID_REQUEST'],
    ['ask', { text: 'load', tag: {} }, 'INVALID_REQUEST'],
    ['publish', { base64: '?' }, 'INVALID_REQUEST'],
    ['publish', { text: '' }, 'INVALID_TEXT'],
    ['ask', { text: 'x'.repeat(2_000) }, 'TEXT_TOO_LONG'],
    ['publish', { text: 'a', topic: '' }, 'INVALID_OPTION'],
  ];
  for (const [method, params, code] of refusals)
    expect((await client.request(method, params)).error).toMatchObject({ code, message: aText });

  client.socket.write('no JSON\n');
  await client.closed;
  expect(client.lines.at(-1)).toMatchObject({ error: { code: 'INVALID_REQUEST' } });

  const brief = clientOf(admin);
  brief.socket.end('{"id":"mine","method":"members"}\n');
  await brief.closed;
  expect(brief.lines.at(-1)).toMatchObject({ id: 'mine', result: [{ name: 'admin' }, {}] });
});

test('the commands print the released JSON, and end with the released exit codes', async () => {
  const { folder, web } = await startTwo();
  const linesOf = async (words: string, exitCode = 0) => {
    const { stdout } = await run(`hearsay ${words} --json`, folder, exitCode);
    return stdout.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line)]));
  };
  const member = { name: 'web', address: web.address };
  expect(await linesOf('members --peer admin --tag role=web')).toMatchObject([
    { ...member, status: 'alive', tags: { role: 'web' } },
  ]);
  expect(await linesOf('members --peer admin --status dead', 1)).toEqual([]);
  expect(await linesOf('ask load --peer admin --tag role=web --for 30s')).toMatchObject([
    { ...member, type: 'answer', text: 'low', ms: aNumber },
    { type: 'summary', answered: [member], noHandler: [], failed: [], silent: [], dead: [] },
  ]);
  expect(await linesOf('ask load --peer admin --one --tag role=web --for 30s')).toContainEqual(
    including({ ...member, type: 'answer', text: 'low' }),
  );
  expect(await linesOf('publish green --peer admin --topic builds')).toMatchObject([
    { sentTo: 1, recipients: 1 },
  ]);
  await linesOf('publish green --peer admin --topic unheard', 1);
  await linesOf('members', 2);
  await linesOf('members --peer absent', 3);

  const monitor = new Command('hearsay monitor --peer admin --json', folder);
  // The monitor sees only what happens after it has connected.
  let round = 0;
  const changeTag = async () => {
    round += 1;
    const tags = { role: 'web', round: `${round}` };
    expect(await linesOf(`tag round=${round} --peer web`)).toEqual([tags]);
    return monitor.records;
  };
  await expect.poll(changeTag, patiently).toContainEqual(including({ event: 'update', member }));
  await linesOf('leave --peer web');
  expect(await web.exitCode).toBe(0);
  await monitor.printed({ event: 'left', member: including(member) });
});

test('handlers get the event on standard input and in the released variables', async () => {
  const keep = 'cat > $HEARSAY_EVENT.json; env > part-$$; mv part-$$ $HEARSAY_EVENT.env';
  const { folder, admin, web, client } = await startTwo(
    ...['--on', `message:builds=cp "$HEARSAY_MESSAGE_FILE" content; ${keep}`],
    ...['--on', `query=${keep}`, '--on', `left=${keep}`],
  );
  await client.request('publish', { text: 'green', topic: 'builds' });
  await client.request('ask', { text: 'disk free?', timeoutMs: 30_000 });
  await client.request('setTags', { tags: { zone: 'a' } });
  await client.request('leave');

  const seenBy = async (event: string) => {
    await expect.poll(() => existsSync(join(folder, `${event}.env`)), patiently).toBe(true);
    const variables = [...read(folder, `${event}.env`).matchAll(/^HEARSAY_(\w+)=(.*)/gm)];
    const input = JSON.parse(read(folder, `${event}.json`));
    return { input, ...Object.fromEntries(variables.map((match) => match.slice(1))) };
  };
  const own = { PEER: web.address, PEER_NAME: 'web' };
  expect(await seenBy('message')).toMatchObject({
    ...own,
    ...{ MESSAGE_TEXT: 'green', MESSAGE_TOPIC: 'builds', MESSAGE_AUTHOR: admin.address },
    MESSAGE_ID: aText,
    input: { event: 'message', message: { text: 'green', topic: 'builds' } },
  });
  expect(read(folder, 'content')).toBe('green');
  expect(await seenBy('query')).toMatchObject({
    ...own,
    ...{ QUERY_TEXT: 'disk free?', QUERY_AUTHOR: admin.address, QUERY_ID: aText },
    input: { event: 'query', query: { text: 'disk free?' } },
  });
  expect(await seenBy('left')).toMatchObject({
    ...own,
    ...{ MEMBER_NAME: 'admin', MEMBER_ADDRESS: admin.address, MEMBER_STATUS: 'left' },
    MEMBER_TAG_ZONE: 'a',
    input: { event: 'left', member: { name: 'admin' } },
  });
});
