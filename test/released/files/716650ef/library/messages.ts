// Uses members, topics, queries and large messages, in a simulated network.
import assert from 'node:assert/strict';
import type {
  Answer,
  AskOptions,
  AskResult,
  MemberEvents,
  MemberInfo,
  Message,
  NamedMember,
  Peer,
  PublishOptions,
  PublishProgress,
  PublishResult,
  Query,
  Responder,
  TagChanges,
  Tags,
  TopicMessage,
  TopicOptions,
  Validator,
  Verdict,
} from 'hearsay';
import { createNetwork } from 'hearsay/testing';

await using network = createNetwork();
const tags: Tags = { role: 'web' };
const limits: TopicOptions = { rate: 5, size: '1MB' };
const admin: Peer = await network.createPeer({ overlay: 'mesh', name: 'admin' });
const changes: string[] = [];
const note =
  (what: string) =>
  (...[{ name, status }]: MemberEvents['member-join']) =>
    changes.push(`${what} ${name} ${status}`);
admin.on('member-join', note('join'));
admin.on('member-update', note('update'));
admin.on('member-suspect', note('suspect'));
admin.on('member-dead', note('dead'));
admin.on('member-left', note('left'));

const joining = { overlay: 'mesh', connect: [admin.address] } as const;
const web = await network.createPeer({ ...joining, name: 'web', tags, topics: { config: limits } });
const spare = await network.createPeer({ ...joining, name: 'spare', tags, topics: ['config'] });
await network.run('5s');

const members: MemberInfo[] = await admin.fetchMembers();
assert.deepEqual(
  members.map(({ name, address, status, tags }) => [name, address, status, tags.role]).sort(),
  [
    ['admin', '127.0.0.1:6001', 'alive', undefined],
    ['spare', '127.0.0.1:6003', 'alive', 'web'],
    ['web', '127.0.0.1:6002', 'alive', 'web'],
  ],
);
assert.equal(members[1]?.rttMs, 2);
assert.match(members[1]?.version ?? '', /^\d+\.\d+\.\d+/);
assert.equal(admin.members()[0]?.name, 'admin');

const received: Message[] = [];
web.on('message', (message) => received.push(message));
const sentMs = network.now();
const plain: PublishResult = await admin.publish('x'.repeat(admin.textBytesMax));
await network.run('1s');
const [first] = received.splice(0);
assert.ok(first && admin.textBytesMax > 950 && plain.sentTo === 2);
assert.deepEqual(
  [first.text.length, first.author, first.receivedFrom, first.signer, first.topic, first.data],
  [admin.textBytesMax, admin.address, admin.address, undefined, undefined, undefined],
);
assert.ok(Math.abs(first.sentAt - sentMs) < 10);
assert.match(first.id, /^[0-9a-f]{64}$/);

const verdicts: Readonly<Record<string, Verdict>> = {
  good: 'accept',
  dull: 'ignore',
  bad: 'reject',
};
const validator: Validator = async ({ topic, text }: TopicMessage) => {
  assert.equal(topic, 'news');
  return verdicts[text] ?? 'reject';
};
web.subscribe('news', { size: '1kB' });
web.validate('news', validator);
await network.run('5s');
for (const text of Object.keys(verdicts))
  assert.equal((await admin.publish(text, { topic: 'news' })).recipients, 1);
await network.run('1s');
assert.deepEqual(
  received.splice(0).map(({ topic, text }) => [topic, text]),
  [['news', 'good']],
);
web.validate('news', undefined);
web.unsubscribe('news');
await network.run('5s');
assert.equal((await admin.publish('good', { topic: 'news' })).recipients, 0);

const queries: Query[] = [];
const responder: Responder = (query) => {
  queries.push(query);
  return 'low';
};
web.respond(responder);
const early: Answer[] = [];
const asking: AskOptions = { tags, timeout: '2s', onAnswer: (answer) => early.push(answer) };
const result: AskResult = await admin.ask('load', asking);
const answersOf = (answers: readonly Answer[]) =>
  answers.map(({ name, text, error, ms }) => [name, text, error, ms > 0]).sort();
assert.deepEqual(answersOf(result.answers), [
  ['spare', '', 'no handler', true],
  ['web', 'low', undefined, true],
]);
assert.deepEqual(answersOf(early), answersOf(result.answers));
assert.deepEqual(
  queries.map(({ id, text, author, tags, timeoutMs }) => [
    typeof id,
    text,
    author,
    tags.role,
    timeoutMs,
  ]),
  [['string', 'load', admin.address, 'web', 2_000]],
);

const namesOf = (some: readonly NamedMember[]) => some.map(({ name }) => name);
network.crash(spare, { silent: true });
const { silent, ms } = await admin.ask('load', asking);
assert.deepEqual([namesOf(silent), ms], [['spare'], 2_000]);

const content = Uint8Array.from({ length: 100_000 }, (_, index) => index % 256);
const steps: PublishProgress[] = [];
const sending: PublishOptions = {
  topic: 'config',
  timeout: '5s',
  onProgress: (step) => steps.push(step),
};
const { recipients, deliveredTo, missing } = await admin.publish(content, sending);
assert.deepEqual([recipients, deliveredTo], [2, 1]);
assert.deepEqual(
  missing?.map(({ name, reason }) => [name, reason]),
  [['spare', 'silent']],
);
assert.deepEqual(
  steps.map((step) => [step.bytes, step.sentBytes, step.deliveredTo, step.recipients]).at(-1),
  [100_000, 100_000, 1, 2],
);
assert.deepEqual([...(received[0]?.data ?? [])], [...content]);

await network.runUntil(() => changes.includes('dead spare dead'));
assert.deepEqual(namesOf((await admin.ask('load', asking)).dead), ['spare']);
const retagging: TagChanges = { role: null, zone: 'a' };
assert.deepEqual({ ...(await web.setTags(retagging)) }, { zone: 'a' });
await network.run('5s');
await web.close();
await network.run('1s');
const statuses: MemberInfo['status'][] = ['alive', 'suspect', 'dead', 'left'];
assert.deepEqual(changes.slice(-4), [
  `suspect spare ${statuses[1]}`,
  `dead spare ${statuses[2]}`,
  `update web ${statuses[0]}`,
  `left web ${statuses[3]}`,
]);
assert.equal(changes.filter((change) => change.startsWith('join ')).length, 2);
console.log('done');
