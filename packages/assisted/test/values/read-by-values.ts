/** Records a talk as a graded run does, and returns its messages as the judge sees them. */

import { type RunEventOf, roleOf } from '@hearsay/grader/history/run-event';
import { assignmentTiming } from '@hearsay/grader/history/run-history';
import { dialectSchema, messageKinds } from '../../src/adapters/dialect.js';
import { MessageCodec } from '../../src/adapters/message-codec.js';
import { MessageSplitter } from '../../src/adapters/message-splitter.js';
import { EventRecorder } from '../../src/run/event-recorder.js';
import { NodeDirectory } from '../../src/run/proxy/node-directory.js';
import type { Talk } from '../adapt/notations.js';

/** Templates that match no message of a talk. */
const useless = Object.fromEntries(messageKinds.map((kind) => [kind, `no ${kind} {peers}`]));

export function recordTalk(talk: Talk, templates: object = {}, guests: readonly string[] = []) {
  const codec = new MessageCodec(dialectSchema.parse({ ...useless, ...templates }));
  const directory = new NodeDirectory(new Map());
  for (const [name, address] of talk.nodes) directory.add(name, address);
  const nodes = [...talk.nodes.keys()].map((name) => ({
    ...{ name, role: roleOf(name), isGuest: guests.includes(name) },
  }));
  const logs = { seed: new Set<never>(), peer: new Set<never>(), never: new Set<never>() };
  const timings = { timing: assignmentTiming, expectedTiming: assignmentTiming };
  let nowMs = 0;
  const frame = { nodes, logs, ...timings, mayPing: false, canRefuse: false };
  const recorder = new EventRecorder(frame, () => nowMs);
  recorder.readValuesWith(directory);
  const history = () => recorder.history({ wireComplete: true, hasSkippedOutput: false });
  const dialed = new Set<number>();
  for (const [index, { atMs, connection, from, to, isFromDialer, text }] of talk.pieces.entries()) {
    if (nowMs <= talk.killedAtMs && atMs > talk.killedAtMs)
      recorder.add({ kind: 'ended', node: talk.killed, asked: true, how: 'was killed' });
    nowMs = atMs;
    const ends = isFromDialer ? { from, to } : { from: to, to: from };
    if (!dialed.has(connection)) recorder.add({ kind: 'dialed', connection, ...ends });
    dialed.add(connection);
    const splitter = new MessageSplitter(codec, { from: roleOf(from), to: roleOf(to) });
    for (const message of [...splitter.split(text), ...splitter.finish()])
      recorder.add({ connection, from, to, ...directory.describe(message) });
    // Checks look at a run while it grows.
    if (index % 7 === 0) history();
  }
  const said = history().events.filter((one): one is RunEventOf<'said'> => one.kind === 'said');
  const ids = said.flatMap(({ message }) => (message.kind === 'gossip' ? message.id : []));
  return { recorder, history, said, ids, kinds: said.map(({ message }) => message.kind) };
}
