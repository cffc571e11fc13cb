/**
 * Escapes control characters (`\u{1b}`) in text from users, other nodes and files, wherever it is
 * logged, shown or stored. Letters of every script, joiners inside Persian and Hindi words, emoji
 * and wide spaces stay.
 */

/**
 * Characters that end a line, control a terminal, or change the writing direction (U+202A–202E,
 * U+2066–2069), and characters that no valid text contains: surrogates and noncharacters.
 */
export const controlCharacterPattern =
  /[\p{Cc}\p{Zl}\p{Zp}\u202a-\u202e\u2066-\u2069\p{Cs}\p{Noncharacter_Code_Point}]/gu;

/** Matches printable ASCII without spaces, quotes and backslashes. */
export const unquotedPattern = /^[!#-[\]-~]+$/;
const escapedPattern = new RegExp(`["\\\\]|${controlCharacterPattern.source}`, 'gu');
const escapePattern = /\\(?:(["\\])|u\{([0-9a-f]{1,5}|10[0-9a-f]{4})\})?/g;

/** Escapes control characters, so that the text stays on one line. */
export function escapeControlCharacters(text: string): string {
  return text.replace(controlCharacterPattern, escapeCharacter);
}

/** One character as its code point: `\u{1b}`. */
export function escapeCharacter(character: string): string {
  return `\\u{${(character.codePointAt(0) as number).toString(16)}}`;
}

/**
 * Also escapes characters that change the direction of text, which could make one name look like
 * another.
 */
export function escapeName(text: string): string {
  return escapeControlCharacters(text).replace(/[\u061c\u200e\u200f]/g, escapeCharacter);
}

/** Quotes and escapes a value if it is not plain. */
export function quote(text: string): string {
  if (unquotedPattern.test(text)) return text;
  const escaped = text.replace(escapedPattern, (character) =>
    character === '"' || character === '\\' ? `\\${character}` : escapeCharacter(character),
  );
  return `"${escaped}"`;
}

/** Undefined if the text was not escaped by {@link quote}. */
export function unquote(escaped: string): string | undefined {
  let isValid = true;
  const text = escaped.replace(escapePattern, (_, plain?: string, code?: string) => {
    if (code !== undefined) return String.fromCodePoint(Number.parseInt(code, 16));
    isValid &&= plain !== undefined;
    return plain ?? '';
  });
  return isValid ? text : undefined;
}
