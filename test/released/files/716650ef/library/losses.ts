// Loses data on purpose in a simulated network, and reads the warnings about that.
import assert from 'node:assert/strict';
import {
  type LogWarningCode,
  type ProgramWarningCode,
  type SetupWarningCode,
  TimeoutError,
  type WarningCode,
  type WarningDetails,
} from 'hearsay';
import { createNetwork } from 'hearsay/testing';

const programCodes: ProgramWarningCode[] = [
  ...(['HANDLER', 'RESPONDER', 'VALIDATOR'] as const).map((one) => `${one}_FAILED` as const),
  'RESPONDER_REPLACED',
  'VALIDATOR_REPLACED',
  'OPEN_RESPONDER',
  'PUBLISHED_ALONE',
  'GAP',
  'HANDLERS_BEHIND',
];
const setupCodes: SetupWarningCode[] = [
  'NOT_JOINED',
  'ADDRESSES',
  'CREDENTIALS',
  'DATA_FILE',
  'LOG_FILE',
  'CONTROL_SOCKET',
  'CONFIGURATION',
];
const logCodes: LogWarningCode[] = [
  'ADDRESS_LOST',
  'CERTIFICATE_EXPIRING',
  'CLOCK_DIFFERS',
  'CONTENT_MISSED',
  'CONTROL_LOST',
  'GOSSIP_REFUSED',
  'HANDOVER_DOUBTFUL',
  'HANDOVER_FAILED',
  'HANDSHAKE_SLOW',
  'KEY_REFUSED',
  'LINK_STALLED',
  'MAJORITY_LACKING',
  'MAPS_FULL',
  'MAPS_INCOMPLETE',
  'MAPS_UNSUPPORTED',
  'NAME_UNRESOLVED',
  'NEIGHBOR_REFUSED',
  'NOT_ADMITTED',
  'NOT_READY',
  'OLD_VERSION',
  'OWN_KEY_REFUSED',
  'REDIS_CLOSED',
  'TOPICS_UNKNOWN',
  'TRUST_ENDED',
  'UNREACHABLE',
];
const codes: WarningCode[] = [...programCodes, ...setupCodes, ...logCodes];

await using network = createNetwork({ rng: 1 });
await network.createSeed({ format: 'literal' });
const web = await network.createPeer({ profile: 'lan', noSeeds: true, format: 'ports' });
const job = await network.createPeer({ profile: 'lan', connect: [web.address] });
const warnings: WarningDetails[] = [];
job.on('warning', (_, details) => warnings.push(details));
job.on('gap', ({ unknown }) => assert.equal(unknown, undefined));
await job.ready({ members: 2 });

const thrown = new Error('on purpose');
job.subscribe('tasks', () => Promise.reject(thrown));
await web.publish('a task', { topic: 'tasks' });
await network.runUntil(() => warnings.length > 0);
assert.deepEqual(
  warnings.map(({ code, error }) => [code, error]),
  [['HANDLER_FAILED', thrown]],
);

// The only other member sleeps, so it acknowledges nothing.
network.sleep(web, '1m');
await job.publish('lost');
await job.map('flags').set('lost', true);
await assert.rejects(job.flush({ timeout: '1s' }), TimeoutError);
const loss = await job.close({ timeout: '1s' });
assert.equal(loss?.entries, 1);
assert.ok((loss?.messages ?? 0) >= 1);
assert.ok(warnings.some(({ code }) => code === 'HANDOVER_FAILED'));
assert.ok(warnings.every(({ code }) => codes.includes(code)));
console.log('done');
