/** Gives each frame of a channel to the part of the service that handles it. */

import type { ServiceContext } from './context.js';
import type { Handover } from './handover/handover.js';
import type { CatchUp } from './maps/catch-up.js';
import type { Maps } from './maps/maps.js';
import type { Members } from './members/members.js';
import type { Detours } from './queries/detours.js';
import type { Queries } from './queries/queries.js';
import type { Receiver } from './streams/receiver.js';
import type { Sender } from './streams/sender.js';
import type { Streams } from './streams/streams.js';
import type { RoundTrips } from './topics/round-trips.js';
import type { Subscriptions } from './topics/subscriptions.js';
import { decodeStreamMessage, type StreamMessage } from './wire/stream-message.js';

export interface FrameHandlers {
  readonly context: ServiceContext;
  readonly members: Members;
  readonly streams: Streams;
  readonly receiver: Receiver;
  readonly subscriptions: Subscriptions;
  readonly roundTrips: RoundTrips;
  readonly detours: Detours;
  readonly queries: Queries;
  readonly handover: Handover;
  readonly catchUp: CatchUp;
  useMaps(): Maps;
}

const malformed = 'malformed stream message';
const countedTypes = new Set<StreamMessage['type']>(['data', 'base', 'pass', 'map']);

export function routeFrame(parts: FrameHandlers, sender: Sender, given: Buffer): void {
  const { channel } = sender;
  let [payload, frame] = [given, decodeStreamMessage(given)];
  if (frame?.message.type === 'piece') {
    const whole = channel.join(frame.message, frame.part);
    if (whole === undefined) return;
    if (whole !== false) [payload, frame] = [whole, decodeStreamMessage(whole)];
  }
  const problem = frame
    ? handle(parts, sender, frame.message, frame.part, payload.length)
    : malformed;
  if (problem === undefined) return;
  const { peer, trust } = parts.context;
  peer.log.recordDropped(
    problem,
    payload.toString('latin1', 0, 64),
    channel.neighbor.id,
    payload.length,
  );
  trust.recordOffence(channel.neighbor, 'invalid messages');
}

/** @returns why the frame was dropped, if the neighbor is to blame. */
function handle(
  parts: FrameHandlers,
  sender: Sender,
  message: StreamMessage,
  body: Buffer,
  bytes: number,
): string | undefined {
  const { streams, context } = parts;
  const { channel } = sender;
  const isCounted = countedTypes.has(message.type);
  if (!isCounted || parts.roundTrips.isWaiting) context.peer.runtime.requestBatchEnd();
  if (isCounted && !streams.inflow.count(channel, message, bytes))
    return 'more data than the window allows';
  switch (message.type) {
    case 'data':
      return parts.receiver.receiveData(channel, message, body);
    case 'base':
      return parts.receiver.receiveBase(channel, message);
    case 'end':
      return void parts.receiver.receiveEnd(channel, message);
    case 'notes':
      return streams.receiveNotes(sender, message);
    case 'want':
      return streams.receiveWant(sender, message);
    case 'lacks':
      return void streams.table.find(message.stream)?.source.lacked(channel);
    case 'forgot':
      return void streams.table.receiveSamples(message.streams);
    case 'pass':
      return parts.receiver.receivePass(channel, message, body);
    case 'retell':
      return void streams.receiveRetell(sender, message);
    case 'keep':
      return void streams.receiveKeep(sender, message);
    case 'closing':
    case 'staying':
      return void parts.handover.closingMembers.receive(channel, message);
    case 'map':
      return parts.useMaps().replication.receive(channel, message, body)
        ? undefined
        : 'malformed map message';
    case 'level':
      return void parts.catchUp.heard(channel, message.level);
    case 'detour':
      return void parts.detours.receive(channel.neighbor, message, body);
    case 'topics':
      sender.topicsChanged();
      return parts.subscriptions.receive(channel, message, body);
    case 'sync':
      return void parts.roundTrips.receiveSync(sender, message);
    case 'synced':
      return void parts.roundTrips.receiveSynced(sender, message);
    case 'direct':
      return parts.queries.receiveFrame(channel.neighbor, message, body);
    case 'hello':
      streams.greeted(sender, message);
      parts.subscriptions.greeted(channel);
      parts.members.clocks.greeted(channel.neighbor, streams.startMs - (channel.startMs ?? 0));
      return void parts.catchUp.heard(channel);
    case 'ack':
      return void channel.acknowledged(message);
    case 'read':
      return void channel.confirmed(message);
    case 'piece':
      return malformed;
  }
}
