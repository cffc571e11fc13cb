/**
 * The message formats of an implementation, as templates. The lab reads with all templates of a
 * message and writes with the first. The defaults are the classic format, which most public
 * programs of the assignment use; an empty list, `[]`, means that the program has no such message.
 */
import { z } from 'zod';

const text = z.string().min(1);
const templates = (...classic: string[]) =>
  z
    .union([text, z.array(text)])
    .transform((one) => [one].flat())
    .default(classic);

export const dialectSchema = z
  .strictObject({
    register: templates('{ip}:{port}').describe('peer to seed: registration'),
    registered: templates().describe(
      "seed's confirmation, if the list must be requested separately",
    ),
    'list-request': templates().describe(
      'peer to seed: request for the list, if that is a separate message',
    ),
    list: text.default('{peers}').describe("seed's list; the field stands for all items"),
    'list-item': text.default('{ip}:{port}').describe('one peer in the list'),
    'list-joint': z.string().default(',').describe('separator between peers in the list'),
    'list-ends-with-asker': z
      .boolean()
      .default(true)
      .describe('whether the list ends with the peer that requested it'),
    connect: templates('New Connect Request From:{ip}:{port}').describe(
      'peer to peer: connection request',
    ),
    accepted: templates('New Connect Accepted').describe('the request is accepted'),
    refused: templates('New Connect Refused:{*}').describe('the request is refused'),
    'liveness-request': templates(
      'Liveness Request:{time}:{ip}:{port}',
      'Liveness Request:{time}:{ip}',
    ).describe('liveness request'),
    'liveness-reply': templates(
      'Liveness Reply:{time}:{asker-ip}:{asker-port}:{ip}:{port}',
      'Liveness Reply:{time}:{asker-ip}:{ip}:{port}',
      'Liveness Reply:{time}:{asker-ip}:{ip}',
    ).describe('yes'),
    gossip: templates(
      '{time}:{ip}:{port}:GOSSIP{number}',
      '{time}:{ip}:{port}:GOSSIP{number}:{text}',
      '{time}:{ip}:{port}:{number}',
      '{time}:{ip}:{number}',
    ).describe('gossip message; `ip` and `port` belong to its author'),
    'dead-node': templates(
      'Dead Node:{dead-ip}:{dead-port}:{time}:{ip}:{port}',
      'Dead Node:{dead-ip}:{dead-port}:{time}:{ip}',
      'Dead Node:{dead-ip}:{time}:{ip}',
    ).describe('peer to seed: report of a dead peer'),
    'ends-with': z
      .enum(['newline', 'zero-byte', 'nothing'])
      .default('nothing')
      .describe('terminator of a message'),
    'without-end': z
      .array(z.enum(['registered', 'list', 'connect', 'accepted', 'refused']))
      .default([])
      .describe('messages without a terminator'),
    connections: z
      .enum(['kept', 'one-message', 'one-way'])
      .default('one-message')
      .describe(
        'whether neighbors keep their connection, or open one per message; `one-way`: the answer ' +
          'comes on a connection of its own, too',
      ),
  })
  .prefault({});

export type Dialect = z.output<typeof dialectSchema>;

/** All messages of a network, by their keys in the dialect. */
export const messageKinds = [
  'register',
  'registered',
  'list-request',
  'list',
  'connect',
  'accepted',
  'refused',
  'liveness-request',
  'liveness-reply',
  'gossip',
  'dead-node',
] as const;

export type MessageKind = (typeof messageKinds)[number];

/** All kinds but the list, which is made of several templates. */
export type SingleKind = Exclude<MessageKind, 'list'>;
