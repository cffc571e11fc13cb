/**
 * Parses lines typed in the terminal. A line that starts with `/` is a command, any other a
 * message. `//` begins a message that starts with `/`.
 */
import { controlCharacterPattern } from '@hearsay/common/control-characters';
import { suggestNames } from '@hearsay/common/suggest-names';

const withoutArgument = ['peers', 'seeds', 'files', 'ml', 'log', 'help', 'leave', 'quit'] as const;

export type ConsoleCommand =
  | { readonly kind: 'nothing' | (typeof withoutArgument)[number] }
  | { readonly kind: 'gossip' | 'forget' | 'search' | 'get'; readonly text: string }
  | { readonly kind: 'unknown'; readonly name: string; readonly suggestions: readonly string[] };

export const helpLines: readonly string[] = [
  'any text         sends it to the network (// for a text that begins with /)',
  '/peers           neighbors with their strikes, and other known peers',
  '/seeds           seeds, and whether this peer is registered there',
  '/ml              Message List: hash, message, sender, receivers',
  '/search NAME     finds the peers that have a file',
  '/get NAME        fetches a file into the folder that this peer shares',
  '/files           shared files, and other peers that share',
  '/log             path of the log file',
  '/forget IP:PORT  forgets the key of an address, so that a new one is accepted',
  '/leave           says goodbye to the network, and ends',
  '/quit            ends at once, like Ctrl-C: other peers see a crash',
];

/** Joiners, soft hyphens and the like do not count as visible. */
const visibleCharacter = /[^\s\p{Default_Ignorable_Code_Point}]/u;

/**
 * Bidirectional control characters are removed, and other control characters become spaces. Never
 * throws.
 *
 * @param help the lines of the commands that may be suggested for an unknown one.
 */
export function parseCommand(line: string, help = helpLines): ConsoleCommand {
  const text = line
    .replace(controlCharacterPattern, (character) =>
      /\p{Bidi_Control}/u.test(character) ? '' : ' ',
    )
    .trim()
    // Chinese and Japanese keyboards produce a wide slash.
    .replace(/^／/, '/');
  if (!visibleCharacter.test(text)) return { kind: 'nothing' };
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
  if (kind !== undefined) return { kind };
  const [, word = ''] = /^\/\s*(\S*)/.exec(text.toLowerCase()) ?? [];
  const commandNames = ['/help', ...help.flatMap((row) => /^\/\w+/.exec(row) ?? [])];
  return { kind: 'unknown', name: text, suggestions: suggestNames(`/${word}`, commandNames) };
}
