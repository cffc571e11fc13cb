/**
 * Splits a command line into words like a shell, but without running one, so no value can execute
 * as a command. Pipes, variables and multiple commands are errors that say what to write instead.
 */
import { failure, type Result, success } from '@hearsay/common/result';

/** A piece of a command line, by its quoting. */
const piecePattern =
  /(?<space>[ \t\r\n]+)|'(?<single>[^']*)'|"(?<double>(?:[^"\\]|\\.)*)"|\\(?<escaped>.)|(?<plain>[^ \t\r\n'"\\]+)|(?<open>.)/gsy;
/** Characters that a backslash escapes between double quotes. */
const escapedInDouble = /\\([$`"\\\n])/g;
/** Special characters outside quotes. */
const operatorPattern = /[|&;<>()`$]/;
/** Special characters between double quotes. */
const expansionPattern = /^(?:[^\\]|\\.)*?[`$]/s;

function needsShell(text: string): string {
  return `${text} needs a shell: put it in single quotes, or wrap the command in sh -c '…'`;
}

/** Returns at least one word. The error says what to write instead. */
export function splitShellWords(line: string): Result<string[], string> {
  const words: string[] = [];
  // Undefined between words, since `''` is an empty word.
  let word: string | undefined;
  for (const { groups = {} } of line.matchAll(piecePattern)) {
    const { space, single, double, escaped, plain, open } = groups;
    if (open !== undefined) return failure(`add the closing ${open}, or write \\${open}`);
    if (plain !== undefined && operatorPattern.test(plain)) return failure(needsShell(plain));
    if (double !== undefined && expansionPattern.test(double)) return failure(needsShell(double));
    if (space !== undefined) {
      if (word !== undefined) words.push(word);
      word = undefined;
    } else {
      const quoted = double?.replace(escapedInDouble, (_, one) => (one === '\n' ? '' : one));
      // A backslash before a line end joins the lines.
      const unescaped = escaped === '\n' ? '' : escaped;
      const text = single ?? quoted ?? unescaped ?? plain ?? '';
      if (escaped !== '\n' || word !== undefined) word = (word ?? '') + text;
    }
  }
  if (word !== undefined) words.push(word);
  return words.length > 0 ? success(words) : failure('write the command that starts the program');
}

/** Takes each `NAME=value` before a command for a variable, as a shell does. */
export function splitVariables(command: readonly string[]) {
  const count = command.findIndex((word) => !/^[a-z_]\w*=/i.test(word));
  const assignments = command.slice(0, count < 0 ? undefined : count);
  const variables: Record<string, string> = Object.fromEntries(
    assignments.map((word) => word.split(/=(.*)/s, 2)),
  );
  return { variables, words: command.slice(assignments.length) };
}
