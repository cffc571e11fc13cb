/** Writes text as one word of a shell's command line, so that it can be pasted as it is. */

/** Characters without a meaning to the shell; a leading `~` or a `=` is not among them. */
const plainPattern = /^[\w@%+:,./-]+$/;

/** The word, in single quotes if it needs them. */
export function shellWord(text: string): string {
  return plainPattern.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}
