/**
 * The message formats of an implementation, as templates. The lab reads with all templates of a
 * message and writes with the first. The defaults are the classic format, which most public
 * programs of the assignment use; an empty list, `[]`, means that the program has no such message.
 */
import * as z from 'zod';

const text = z.string().min(1);
const templates = (...classic: string[]) =>
  z
    .union([text, z.array(text)])
    .transform((one) => [one].flat())
    .default(classic);

export const dialectSchema = z
  .strictObject({
    register: templates('{ip}:{port}').describe("a peer's registration with a seed"),
    registered: templates().describe(
      "the seed's reply to a registration, if the peer asks for the list in a second message",
    ),
    'list-request': templates().describe("a peer's separate request for the list"),
    list: text.default('{peers}').describe("the seed's Peer List"),
    'list-item': text.default('{ip}:{port}').describe('one peer in the list'),
    'list-joint': z.string().default(',').describe('separator between peers in the list'),
    'list-ends-with-asker': z
      .boolean()
      .default(true)
      .describe('whether the list ends with the peer that requested it'),
    connect: templates('New Connect Request From:{ip}:{port}').describe(
      'a request to become a neighbor',
    ),
    accepted: templates('New Connect Accepted').describe('the reply that accepts the request'),
    refused: templates('New Connect Refused:{*}').describe('the reply that refuses the request'),
    'liveness-request': templates(
      'Liveness Request:{time}:{ip}:{port}',
      'Liveness Request:{time}:{ip}',
    ).describe('a liveness request'),
    'liveness-reply': templates(
      'Liveness Reply:{time}:{asker-ip}:{asker-port}:{ip}:{port}',
      'Liveness Reply:{time}:{asker-ip}:{ip}:{port}',
      'Liveness Reply:{time}:{asker-ip}:{ip}',
    ).describe('a liveness reply'),
    gossip: templates(
      '{time}:{ip}:{port}:GOSSIP{number}',
      '{time}:{ip}:{port}:GOSSIP{number}:{text}',
      '{time}:{ip}:{port}:{number}',
      '{time}:{ip}:{number}',
    ).describe("a gossip message, with its author's address"),
    'dead-node': templates(
      'Dead Node:{dead-ip}:{dead-port}:{time}:{ip}:{port}',
      'Dead Node:{dead-ip}:{dead-port}:{time}:{ip}',
      'Dead Node:{dead-ip}:{time}:{ip}',
    ).describe('a dead-node message'),
    'ends-with': z
      .enum(['newline', 'zero-byte', 'nothing'])
      .default('nothing')
      .describe('the message terminator: `newline`, `zero-byte` or `nothing`'),
    'without-end': z
      .array(z.enum(['registered', 'list', 'connect', 'accepted', 'refused']))
      .default([])
      .describe('the messages that lack this terminator'),
    connections: z
      .enum(['kept', 'one-message', 'one-way'])
      .default('one-message')
      .describe(
        'With `kept`, neighbors stay connected. With `one-message`, each request opens a ' +
          'connection, and the reply returns on it. With `one-way`, the reply opens its own ' +
          'connection.',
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
