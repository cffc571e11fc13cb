/** What a shell handler gets for events of any size. */
import { eventLine, eventToJson } from '@hearsay/service/control/event-json';
import { commandFor } from '@hearsay/service/handlers/handler-command';
import type { AgentEvent } from '@hearsay/service/types';
import { expect, test } from 'vitest';

const self = { address: '127.0.0.1:1', name: 'self' };

function messageWith(data: Buffer): AgentEvent {
  const fields = { author: 'a', receivedFrom: 'a', sentAt: 1, id: '1', signer: undefined };
  return { event: 'message', message: { ...fields, topic: 'ü', data, text: data.toString() } };
}

test.each([
  ['text whose characters straddle the pieces', Buffer.from(`a${'€"\n😀\\'.repeat(30_000)}`)],
  ['text with a late control character', Buffer.from(`${'a'.repeat(150_000)}\0`)],
  ['bytes in a larger buffer', Buffer.alloc(200_000, '\xff\0a', 'latin1').subarray(7, 150_002)],
])('the line of a long message is its JSON, also for %s', (_, data) => {
  const event = messageWith(data);
  expect(`${eventLine(event)}` === `${JSON.stringify(eventToJson(event))}\n`).toBe(true);
});

test('a long message is in the input and in the file, but is not decoded for a variable', () => {
  const event = messageWith(Buffer.alloc(100_000, 'a'));
  if (event.event === 'message')
    Object.defineProperty(event.message, 'text', { get: () => expect.unreachable() });
  const { variables, input, file } = commandFor('run', event, self, 1);
  expect(variables).toMatchObject({ HEARSAY_MESSAGE_BYTES: '100000' });
  expect(variables).not.toHaveProperty('HEARSAY_MESSAGE_TEXT');
  expect(JSON.parse(`${input}`).message.text).toHaveLength(100_000);
  expect(file?.content).toHaveLength(100_000);
});

test('the topics of a gap are left out of the variables if no process could start with them', () => {
  const commandWith = (count: number) => {
    const names = Array.from({ length: count }, (_, n) => `${n}`.padEnd(200, 'x'));
    const topics = Object.fromEntries(names.map((name) => [name, 1]));
    const gap = { author: 'a', missed: count, exact: true, topics, reason: 'expired' } as const;
    return commandFor('run', { event: 'gap', gap }, self, 1);
  };
  expect(Object.keys(JSON.parse(`${commandWith(2).variables.HEARSAY_GAP_TOPICS}`))).toHaveLength(2);
  const { variables, input } = commandWith(1_000);
  expect(variables).not.toHaveProperty('HEARSAY_GAP_TOPICS');
  expect(Object.keys(JSON.parse(`${input}`).gap.topics)).toHaveLength(1_000);
});
