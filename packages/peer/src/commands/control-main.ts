/** The commands of `hearsay` that talk to a running peer. The two smallest are here. */
import { printable } from '@hearsay/runtime/cli/printable';
import { repeatable } from '@hearsay/runtime/cli/settings';
import { tagsProblem } from '../agent/checks.js';
import { mergeTags, parseTag, unless } from '../profile-values.js';
import { ask } from './ask.js';
import { ControlError } from './control-client.js';
import { defineControlCommand, exitCodes, print, printJson, tagTexts } from './control-command.js';
import { members } from './members.js';
import { monitor } from './monitor.js';
import { publish } from './publish.js';

const tag = defineControlCommand(
  {
    name: 'hearsay tag',
    meaning: 'Changes the tags of a running peer until it ends, and prints all its tags.',
    acts: true,
    examples: [
      { command: 'npx --no-install hearsay tag role=db', does: 'set a tag' },
      { command: 'npx --no-install hearsay tag --delete role', does: 'remove it' },
    ],
    args: { value: 'KEY=VALUE', meaning: 'tags to set', isRequired: false, allowsMany: true },
    settings: {
      deleted: repeatable(
        '--delete',
        'KEY',
        (key) => unless(tagsProblem({ [key]: '' }), [[key, null] as const]),
        'tag to remove',
      ),
    },
  },
  async ({ values: { deleted, json }, args, connect, tell }) => {
    const changes: (readonly [string, string | null])[] = [...deleted];
    for (const text of args) {
      const parsed = parseTag(text);
      if (!parsed.ok) {
        const shown = `${text.slice(0, 40)}${text.length > 40 ? '…' : ''}`;
        throw new ControlError('INVALID_OPTION', `'${shown}' is invalid. ${parsed.error}`);
      }
      changes.push(...parsed.value);
    }
    const tags = await (await connect()).setTags(mergeTags(changes, tell));
    if (json) printJson(tags);
    else for (const text of tagTexts(tags)) print(printable(text));
    return exitCodes.done;
  },
);

const leave = defineControlCommand(
  {
    name: 'hearsay leave',
    meaning: 'Makes a running peer leave the network and end. Members list it as left, not dead.',
    acts: true,
    examples: [
      { command: 'npx --no-install hearsay leave', does: 'the only peer on this machine' },
      { command: 'npx --no-install hearsay leave --peer 6001', does: 'one of several' },
    ],
    settings: {},
  },
  async ({ values: { json }, connect }) => {
    const client = await connect();
    const { name, address } = await client.greeting;
    await client.leave();
    if (json) printJson({ name, address, status: 'left' });
    else print(printable(`${name} has left`));
    return exitCodes.done;
  },
);

const commands = { members, publish, ask, monitor, tag, leave };
const [name, ...words] = process.argv.slice(2);
process.exitCode = await commands[name as keyof typeof commands](words);
