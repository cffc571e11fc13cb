/** The commands of `hearsay` that talk to a running peer. The smallest are here. */

import { repeatable } from '@hearsay/common/options/builders';
import { mergeTags, parseTag, tagsProblem, unless } from '@hearsay/common/options/profile';
import { printable } from '@hearsay/runtime/cli/printable';
import { lossText, unfinishedText } from '../handover/loss-text.js';
import { ask } from './ask.js';
import { ControlError } from './control-client.js';
import { controlCommand, exitCodes, tagTexts } from './control-command.js';
import { map } from './map.js';
import { members } from './members.js';
import { monitor } from './monitor.js';
import { publish } from './publish.js';

const parseDeleted = (key: string) => unless(tagsProblem({ [key]: '' }), [[key, null] as const]);

const tag = controlCommand(
  {
    name: 'hearsay tag',
    summary: 'Changes the tags of a running peer until it ends, and prints all its tags.',
    acts: true,
    examples: { 'hearsay tag role=db': 'set a tag', 'hearsay tag --delete role': 'remove it' },
    args: { usage: '[KEY=VALUE...]', help: 'tags to set' },
    options: { deleted: repeatable('--delete KEY', parseDeleted, { help: 'tag to remove' }) },
  },
  async ({ deleted, json }, { cli, connect, tell }) => {
    const changes: (readonly [string, string | null])[] = [...deleted];
    for (const text of cli.args) {
      const parsed = parseTag(text);
      if (!parsed.ok) {
        const shown = `${text.slice(0, 40)}${text.length > 40 ? '…' : ''}`;
        throw new ControlError('INVALID_OPTION', `'${shown}' is invalid. ${parsed.error}`);
      }
      changes.push(...parsed.value);
    }
    const tags = await (await connect()).setTags(mergeTags(changes, tell));
    if (json) cli.printJson(tags);
    else cli.print(tagTexts(tags).map(printable));
    return exitCodes.done;
  },
);

const leave = controlCommand(
  {
    name: 'hearsay leave',
    summary: 'Makes a running peer leave the network and end. Members list it as left, not dead.',
    acts: true,
    incomplete: 'the peer has left before it had finished its messages',
    examples: {
      'hearsay leave': 'the only peer on this machine',
      'hearsay leave --peer 6001': 'one of several',
    },
    options: {},
  },
  async ({ json }, { cli, connect, tell }) => {
    const client = await connect();
    const { name, address } = await client.greeting;
    if (client.handlerRun !== undefined) {
      await client.beginToLeave();
      if (json) cli.printJson({ name, address, status: 'leaving' });
      else cli.print([printable(`${name} leaves when its handlers have finished`)]);
      return exitCodes.done;
    }
    const { lost, unfinished } = await client.leave();
    if (lost !== undefined) tell(`${lossText(lost)}: see the peer's log`);
    if (unfinished) tell(`${unfinishedText(unfinished)}: raise its --close-timeout`);
    if (json) cli.printJson({ name, address, status: 'left', lost, unfinished });
    else cli.print([printable(`${name} has left`)]);
    return unfinished ? exitCodes.incomplete : exitCodes.done;
  },
);

const forget = controlCommand(
  {
    name: 'hearsay forget',
    summary:
      'Makes a running TLS peer forget the key at an address, so that it accepts a new key ' +
      'there. Run it for each peer that has logged key-refused.',
    acts: true,
    incomplete: 'the peer knew no key at that address',
    examples: {
      'hearsay forget 10.0.0.12:7000': 'let that member return with a new key',
      'hearsay forget 10.0.0.12:7000 --peer ops': 'the same at one of several local peers',
    },
    args: { usage: 'IP:PORT', help: 'address of the member' },
    options: {},
  },
  async ({ json }, { cli, connect, tell }) => {
    const result = await (await connect()).forget(cli.args[0] as string);
    if (json) cli.printJson(result);
    else if (result.wasKnown) cli.print([`the key at ${result.address} is forgotten`]);
    if (result.wasKnown) return exitCodes.done;
    tell(`no key is known at ${result.address}: use the address in the peer's key-refused line`);
    return exitCodes.incomplete;
  },
);

// These variables are meant for a peer, and must not redirect the commands in its container.
delete process.env.HEARSAY_TAG;
delete process.env.HEARSAY_TOPIC;

const commands = { members, publish, ask, monitor, map, tag, leave, forget };
const [name, ...words] = process.argv.slice(2);
process.exitCode = await commands[name as keyof typeof commands].run(words);
