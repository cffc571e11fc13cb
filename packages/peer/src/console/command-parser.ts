/**
 * Parses lines typed in the terminal. A line that starts with `/` is a command, any other a
 * message. `//` begins a message that starts with `/`.
 */
import { typedTextOf, type UnknownCommand, unknownCommand } from '@hearsay/common/typed-line';

const withoutArgument = ['peers', 'seeds', 'files', 'ml', 'log', 'help', 'leave', 'quit'] as const;

export type ConsoleCommand =
  | { readonly kind: 'nothing' | (typeof withoutArgument)[number] }
  | { readonly kind: 'gossip' | 'forget' | 'search' | 'get'; readonly text: string }
  | UnknownCommand;

export const helpLines: readonly string[] = [
  'any text         sends it to the network (// for a text that begins with /)',
  '/peers           neighbors with their strikes, and other known peers',
  '/seeds           seeds, the registrations, and how many peers each lists',
  '/ml              Message List: message, first sender, receivers, later copies',
  '/search NAME     finds the peers that have a file',
  '/get NAME        fetches a file into the folder that this peer shares',
  '/files           shared files, and other peers that share',
  '/log             path of the log file',
  '/forget IP:PORT  forgets the key of an address, so that a new one is accepted',
  '/leave           says goodbye to the network, and ends',
  '/quit            ends at once, like Ctrl-C: other peers see a crash',
];

/**
 * Never throws.
 * @param help the lines of the commands that may be suggested for an unknown one.
 */
export function parseCommand(line: string, help = helpLines): ConsoleCommand {
  const text = typedTextOf(line);
  if (text === undefined) return { kind: 'nothing' };
  if (!text.startsWith('/')) return { kind: 'gossip', text };
  if (text.startsWith('//')) return { kind: 'gossip', text: text.slice(1) };
  const [, address] = /^\/forget\s*(\S*)$/i.exec(text) ?? [];
  if (address !== undefined) return { kind: 'forget', text: address };
  const [, what, file] = /^\/(search|get)(?:\s+(.*))?$/i.exec(text) ?? [];
  if (what !== undefined) {
    const name = file?.replace(/^(["'“])(.+)["'”]$/, '$2') ?? '';
    return { kind: what.toLowerCase() as 'search' | 'get', text: name };
  }
  const kind = withoutArgument.find((name) => `/${name}` === text.toLowerCase());
  return kind === undefined ? unknownCommand(text, help) : { kind };
}
