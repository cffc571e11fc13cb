/** Drafts an adapter from a talk, and reads the talk with it. */

import { type LoggedEvent, type NodeName, roleOf } from '@hearsay/grader/history/run-event';
import { draftAdapter } from '../../src/adapt/draft.js';
import type { ObservedLine } from '../../src/adapt/observation.js';
import { parseAdapter } from '../../src/adapters/load-adapter.js';
import { LogReader } from '../../src/adapters/log-reader.js';
import { MessageCodec } from '../../src/adapters/message-codec.js';
import { type CompleteMessage, MessageSplitter } from '../../src/adapters/message-splitter.js';
import { MessageWriter } from '../../src/adapters/message-writer.js';
import type { PartialAddress } from '../../src/adapters/partial-address.js';
import type { Talk } from './notations.js';

export function loadDraft(talk: Talk) {
  const start = { name: 'mine', seed: { run: './seed {port}' }, peer: { run: './peer {port}' } };
  const { yaml, fit } = draftAdapter(start, talk);
  const parsed = parseAdapter('draft.yaml', yaml);
  if (!parsed.ok) throw new Error(`${JSON.stringify(parsed.error)}\n${yaml}`);
  const adapter = parsed.value;
  const codec = new MessageCodec(adapter.dialect);
  const names = new Map([...talk.nodes].map(([name, { port }]) => [port, name]));
  const logs = new LogReader(adapter, codec, {
    nameOf: ({ port }: PartialAddress) => names.get(port ?? 0),
    nameOfSocket: () => undefined,
    withOwnAddresses: (text) => text,
  });
  return {
    yaml,
    fit,
    adapter,
    codec,
    writer: new MessageWriter(codec, adapter.examples),
    reader: ({ node, file, line, text }: ObservedLine): LoggedEvent[] =>
      logs.read({ node, role: roleOf(node), file, line }, text),
    textOf: ({ from, to, text }: { from: NodeName; to: NodeName; text: string }) => {
      const splitter = new MessageSplitter(codec, { from: roleOf(from), to: roleOf(to) });
      const messages = [...splitter.split(text), ...splitter.finish()];
      return messages[0] as CompleteMessage;
    },
  };
}
