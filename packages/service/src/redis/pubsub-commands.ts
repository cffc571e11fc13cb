/** The commands that publish, subscribe and count. Each count covers all live members. */

import { isUtf8 } from 'node:buffer';
import { LIMITS } from '@hearsay/common/limits';
import { type ByteString, isAscii } from '@hearsay/common/protocol/topic-name';
import { matchesBytes, weightOfBytes } from '../topic-lists/patterns.js';
import { channelOf, isShardTopic, type Kind, nameFor } from './channels.js';
import type { Client } from './client.js';
import type { Command, Commands } from './command.js';
import { array, bulk, error, integer, nothing, pushMark, utf8Of } from './replies.js';
import type { Words } from './request-parser.js';

const prefixes = { channel: '', pattern: 'p', shard: 's' };

function confirmation(client: Client, kind: Kind, verb: string, name: string | undefined) {
  const { protocol, subscribed } = client;
  const { channel, pattern, shard } = subscribed;
  const count = kind === 'shard' ? shard.size : channel.size + pattern.size;
  const subject = name === undefined ? nothing(protocol) : bulk(channelOf(kind, name));
  return `${pushMark(protocol)}3\r\n${bulk(prefixes[kind] + verb)}${subject}${integer(count)}`;
}

/** If one subscription is refused, none of the request is made. */
const subscribe = (kind: Kind): Command => ({
  words: [2],
  isForSubscribers: true,
  run: (client, [, ...given]) => {
    const names = given.map((one) => nameFor(kind, one));
    const added = names.filter((name) => !client.subscribed[kind].has(name));
    let confirmations = '';
    for (const name of names) {
      const problem = client.subscribed.add(kind, name);
      if (problem !== undefined) {
        for (const one of added) client.subscribed.remove(kind, one);
        return error(utf8Of(problem));
      }
      confirmations += confirmation(client, kind, 'subscribe', name);
    }
    if (added.length > 0) client.replyWhenKnown();
    return void client.confirm(confirmations);
  },
});

function namesToLeave(client: Client, kind: Kind, [, ...given]: Words): string[] {
  return given.length > 0
    ? given.map((one) => nameFor(kind, one))
    : [...client.subscribed[kind].keys()];
}

const unsubscribe = (kind: Kind): Command => ({
  words: [1],
  isForSubscribers: true,
  followsMessages: true,
  prepare: (client, words) => {
    for (const name of namesToLeave(client, kind, words)) client.subscribed.markLeaving(kind, name);
  },
  run: (client, words) => {
    const [own, names] = [client.subscribed[kind], namesToLeave(client, kind, words)];
    // The round trip for the last messages has told the others already.
    const isUntold = names.some((name) => own.get(name)?.isLeaving === false);
    let confirmations =
      names.length > 0 ? '' : confirmation(client, kind, 'unsubscribe', undefined);
    for (const name of names) {
      client.subscribed.remove(kind, name);
      confirmations += confirmation(client, kind, 'unsubscribe', name);
    }
    if (isUntold) client.replyWhenKnown();
    return void client.confirm(confirmations);
  },
});

/** A short message in UTF-8 reaches the library and the log as a text, and any other as bytes. */
function contentOf(given: ByteString): string | Buffer {
  if (isAscii(given)) return given;
  const bytes = Buffer.from(given, 'latin1');
  return bytes.length < LIMITS.messageBytesMax && isUtf8(bytes) ? bytes.toString() : bytes;
}

const publish = (kind: Kind): Command => ({
  words: [3, 3],
  run: (client, words) => {
    const { agent } = client.port;
    const topic = nameFor(kind, words[1] as ByteString);
    const counts = agent.subscribers;
    if (client.isSubscriber) client.keepPlace();
    client.wait();
    const options = { topic, receipts: false, waitsForTurn: true, isOfClient: true };
    agent.publish(words.content ?? contentOf(words[2] as ByteString), options, (result) => {
      if (result.ok) {
        const matches = isShardTopic(topic) ? 0 : counts.byPattern(topic);
        client.reply(integer(counts.byName(topic) + matches));
      } else if (result.error.code !== 'CLOSED') client.reply(error(utf8Of(result.error.message)));
      // Clients send a request again after a reconnect, but not after an error.
      else client.close();
      client.resume();
    });
    return undefined;
  },
});

/** One pattern may take as many steps for all channels as all patterns may take for one. */
function isTooSlow(pattern: ByteString, channels: readonly ByteString[]): boolean {
  const bytes = channels.reduce((sum, { length }) => sum + length, 0);
  const steps = weightOfBytes(pattern) * bytes + pattern.length * channels.length;
  return steps > LIMITS.patternWeightMax * LIMITS.topicBytesMax;
}

const listChannels = (kind: Kind): Command => ({
  words: [2],
  run: ({ port }, [, subcommand = '', pattern, ...surplus]) => {
    if (surplus.length > 0) {
      const problem = `unknown subcommand or wrong number of arguments for '${subcommand}'`;
      return error(`${problem}. Try PUBSUB HELP.`);
    }
    const isMatch = (channel: ByteString) =>
      pattern === undefined || matchesBytes(pattern, channel);
    const all = port.agent.subscribers.topics();
    const ofKind = all.filter((topic) => isShardTopic(topic) === (kind === 'shard'));
    const channels = ofKind.map((topic) => channelOf(kind, topic));
    if (pattern !== undefined && isTooSlow(pattern, channels))
      return error('this pattern would take too long for all channels: use a simpler one');
    return array(channels.filter(isMatch).map(bulk));
  },
});

const countSubscribers = (kind: Kind): Command => ({
  words: [2],
  run: ({ port }, [, , ...channels]) => {
    const countOf = (channel: ByteString) => port.agent.subscribers.byName(nameFor(kind, channel));
    return array(channels.flatMap((channel) => [bulk(channel), integer(countOf(channel))]));
  },
});

/** Programs such as socket.io wait for as many answers as they count, so a low count does harm. */
const ifComplete = ({ words, run }: Command): Command => ({
  words,
  needsMembers: true,
  run: (client, request) => {
    const { uncounted } = client.port.agent.subscribers;
    if (uncounted === undefined) return run(client, request);
    const cause = `the subscriptions of ${uncounted} exceed the memory of this peer`;
    return error(`${cause}, so it cannot count them: use fewer channels and patterns`);
  },
});

export const pubsubCommands: Commands = {
  subscribe: subscribe('channel'),
  psubscribe: subscribe('pattern'),
  ssubscribe: { ...subscribe('shard'), shardWords: [1, -1] },
  unsubscribe: unsubscribe('channel'),
  punsubscribe: unsubscribe('pattern'),
  sunsubscribe: { ...unsubscribe('shard'), shardWords: [1, -1] },
  publish: publish('channel'),
  spublish: { ...publish('shard'), shardWords: [1, 1] },
  'pubsub|channels': ifComplete(listChannels('channel')),
  'pubsub|shardchannels': ifComplete(listChannels('shard')),
  'pubsub|numsub': ifComplete(countSubscribers('channel')),
  'pubsub|shardnumsub': ifComplete(countSubscribers('shard')),
  'pubsub|numpat': ifComplete({
    words: [2, 2],
    run: ({ port }) => integer(port.agent.subscribers.patterns().length),
  }),
};
