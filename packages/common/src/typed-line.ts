/** What the terminals of seeds and peers have in common: they read lines, and suggest commands. */
import { controlCharacterPattern } from './control-characters.js';
import { suggestNames } from './suggest-names.js';

export interface UnknownCommand {
  readonly kind: 'unknown';
  readonly name: string;
  readonly suggestions: readonly string[];
}

/** Joiners, soft hyphens and the like do not count as visible. */
const visibleCharacter = /[^\s\p{Default_Ignorable_Code_Point}]/u;

/**
 * Bidirectional control characters are removed, and other control characters become spaces.
 * Undefined if nothing visible is left.
 */
export function typedTextOf(line: string): string | undefined {
  const text = line
    .replace(controlCharacterPattern, (character) =>
      /\p{Bidi_Control}/u.test(character) ? '' : ' ',
    )
    .trim()
    // Chinese and Japanese keyboards produce a wide slash.
    .replace(/^／/, '/');
  return visibleCharacter.test(text) ? text : undefined;
}

/** @param help the lines of the commands that may be suggested, each starting with its command. */
export function unknownCommand(text: string, help: readonly string[]): UnknownCommand {
  const [, word = ''] = /^\/?\s*(\S*)/.exec(text.toLowerCase()) ?? [];
  const commandNames = new Set(['/help', ...help.flatMap((row) => /^\/\w+/.exec(row) ?? [])]);
  return { kind: 'unknown', name: text, suggestions: suggestNames(`/${word}`, [...commandNames]) };
}

export function describeUnknown({ name, suggestions }: UnknownCommand): string {
  const guess = suggestions.length === 0 ? '' : ` Did you mean ${suggestions.join(' or ')}?`;
  return `unknown command ${name}.${guess} /help lists all commands`;
}
