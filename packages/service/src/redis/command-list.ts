/**
 * `COMMAND` and the `HELP` subcommands, which describe the port's own table of commands. Clients
 * for Redis Cluster route each request by that description.
 */

import type { ByteString } from '@hearsay/common/protocol/topic-name';
import type { Client } from './client.js';
import type { Command, Commands } from './command.js';
import { pubsubCommands } from './pubsub-commands.js';
import { array, bulk, integer, nothing } from './replies.js';

type Table = ReadonlyMap<string, Command>;

const status = (text: string): ByteString => `+${text}\r\n`;

/** `client` is the family of `client|id`. Any other command is its own family. */
export const familyOf = (name: string): string => name.split('|')[0] as string;

const subcommandsOf = (table: Table, family: string) =>
  [...table.keys()].filter((name) => name.startsWith(`${family}|`));

/** The ten fields of Redis 7. The categories, tips and key specifications are empty. */
function describe(table: Table, name: string): ByteString {
  // A family without a command of its own needs a second word.
  const { words = [2], shardWords = [0, 0], needsNoPassword } = table.get(name) ?? {};
  const subcommands = subcommandsOf(table, name);
  const isExact = words[0] === words[1] && subcommands.length === 0;
  const flags = [name in pubsubCommands && 'pubsub', needsNoPassword && 'no_auth'];
  return array([
    bulk(name),
    integer(isExact ? words[0] : -words[0]),
    array(flags.flatMap((flag) => (flag ? status(flag) : []))),
    ...[...shardWords, Math.sign(shardWords[0])].map(integer),
    ...[[], [], []].map(array),
    array(subcommands.map((one) => describe(table, one))),
  ]);
}

/** @param table is read when a command runs, so it may get the result of this call later. */
export function commandsAbout(table: Table, families: Iterable<string>): Commands {
  const topNames = () => [...new Set([...table.keys()].map(familyOf))];
  const allNames = () => [...new Set([...topNames(), ...table.keys()])];
  const info = ({ protocol }: Client, given: readonly ByteString[]) => {
    const known = new Map(allNames().map((name) => [name, describe(table, name)]));
    const names = given.length > 0 ? given : topNames();
    return array(names.map((name) => known.get(name.toLowerCase()) ?? nothing(protocol)));
  };
  const helpOf = (family: string): Command => ({
    words: [2, 2],
    run: () =>
      array(subcommandsOf(table, family).map((one) => status(one.replace('|', ' ').toUpperCase()))),
  });
  return {
    command: { words: [1, 1], run: (client) => info(client, []) },
    // A short request must not cause a huge reply.
    'command|info': { words: [2, 1_024], run: (client, words) => info(client, words.slice(2)) },
    'command|count': { words: [2, 2], run: () => integer(topNames().length) },
    'command|list': { words: [2, 2], run: () => array(allNames().map(bulk)) },
    ...Object.fromEntries([...families].map((family) => [`${family}|help`, helpOf(family)])),
  };
}
