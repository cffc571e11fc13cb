/**
 * The commands that a submission's authors type, from its README, its usage texts, its comments,
 * its Makefile and its launchers. A launcher is only read, since it may open terminals, start a
 * whole network or kill processes by their names.
 */
import { basename } from 'node:path';
import type { ProjectFiles } from '@hearsay/grader/program/submission/project-text';
import { valueFor } from './answer-prompt.js';

const scriptPattern = /\.(?:sh|bash|bat|cmd|ps1|command)$/i;

export function isLauncher(file: string, text: string): boolean {
  if (scriptPattern.test(file))
    return !/sh$/.test(file) || /[^&>]&(?![&>])|term|tmux|screen|konsole|osasc|kill/i.test(text);
  const startsOthers = /subprocess|child_process|os\.system|ProcessBuilder|exec\.Command/;
  const namesProgram =
    /terminal|xterm|konsole|osascript|["'](?:python3?|java)\b|sys\.executable|\.py\b/;
  const isNode = /\.listen\(|(?:start|create)_server\(.*,|ServerSocket|serve_forever/i;
  return startsOthers.test(text) && namesProgram.test(text) && !isNode.test(text);
}

const programs = [
  ...[String.raw`python[\d.]*`, 'py', 'java', 'javac', 'node', 'go', 'cargo', 'sh', 'bash'],
  ...[String.raw`\.\/[\w./-]+`, 'make', 'gcc', String.raw`g\+\+`, String.raw`clang\+*`],
].join('|');
const runners = '(?:--|-e|/k|nohup|do)';
const beforeCommand = String.raw`(?:^[ \t>$*#/@\d.-]*|[\`"'[]|:\s+|&&\s*|;\s+|${runners} )`;
const commandPattern = new RegExp(
  String.raw`${beforeCommand}((?:[A-Z_]+=\S+ )*(?:${programs})(?=[ \`\n]|$)[^\`\n&;|]*)`,
  'gm',
);

/** Turns the ways in which code spells a command into the way that a README does. */
const spellings: readonly (readonly [pattern: RegExp, plain: string])[] = [
  [/\r/g, ''],
  [/sys\.executable|[%$]\{?\(?PYTHON\w*[%})]?/g, 'python3'],
  [/\bstr\(([\w.[\]'"]+)\)/g, '{$1}'],
  [/(?<=\w)\.exe\b/g, ''],
  [/\.\\(?=\w)/g, './'],
  [/"(\$\{?\w+\}?)"/g, '$1'],
];

/** Commands with their authors' example values, those of the README first. */
export function commandsDescribedIn(files: ProjectFiles): string[] {
  const isNote = (file: string): boolean =>
    /readme|instruction|usage|how.?to|\.md$/i.test(basename(file));
  const texts = [...files]
    .toSorted(([a], [b]) => Number(isNote(b)) - Number(isNote(a)))
    .map(([file, whole]) => {
      const text = spellings.reduce((all, [pattern, plain]) => all.replace(pattern, plain), whole);
      if (isNote(file) || /^(?:makefile|run\w*\.txt)$/i.test(basename(file))) return text;
      if (scriptPattern.test(file)) return text;
      // A list of words, as for `Popen`, becomes one line.
      if (isLauncher(file, text)) return text.replace(/["']?, *(?:f?["'])?/g, ' ');
      const remarks = text.match(/usage.*|^[ \t#/*]*(?:python|java|node|go run|\.\/).*/gim) ?? [];
      return remarks.join('\n').replace(/usage:?/gi, '\n');
    });
  return texts.flatMap((text) =>
    [...text.matchAll(commandPattern)].map(([, command = '']) =>
      command
        .replace(/<[a-z][\w .-]*>/gi, (name) => name.replaceAll(' ', '_'))
        .replace(
          / {2,}.*| (?:[#(]|\/\/|\d?>).*| ?[“”].*|\\n.*|["'] ?[\]),;<+].*|["'`)]+[,;)]*$/g,
          '',
        )
        .replace(/ (?:and|to|in|on|for|then|with|from|followed|where) .*|[.,;]+$/, '')
        .replace(/^py(?:thon[\d.]*)? /, 'python3 ')
        .trim(),
    ),
  );
}

const valuesByExample: readonly (readonly [example: RegExp, value: string])[] = [
  [/^(?:[\w.]+:\d{4,5},)+[\w.]+:\d{4,5}$/, '{seeds}'],
  [/^(?:localhost|\d+(?:\.\d+){3}):\d{4,5}$/, '{ip}:{port}'],
  [/^\d{4,5}$/, '{port}'],
  [/^(?:localhost|\d+(?:\.\d+){3})$/, '{ip}'],
  [/^([a-z]+[_-]?)[01]$/i, '$1{number}'],
];

/** `5001 <config file>` as `{port} {config-file}`. What the lab has no value for is left out. */
export function withPlaceholders(words: readonly string[]): string[] {
  const filled: string[] = [];
  for (const word of words) {
    const [, name = '', example = ''] = /^\[?([\w-]+=)?(.*)$/s.exec(word) ?? [];
    const value =
      /^-/.test(word) && name === '' ? word : placeholderFor(example, word.startsWith('['));
    // A first argument of 0 or 1 is the number of the node.
    const isId = /^[01]$/.test(example) && /^$|seed|peer|id|index/.test(filled.at(-1) ?? '');
    if (value !== undefined) filled.push(name + (isId ? '{number}' : value));
    else if (/^-[^=]*$/.test(filled.at(-1) ?? '')) filled.pop();
  }
  return filled;
}

function placeholderFor(word: string, isOptional: boolean): string | undefined {
  if (word.startsWith('-')) return undefined;
  const bare = word.replace(/\]$/, '');
  const known = valuesByExample.find(([example]) => example.test(bare));
  if (known !== undefined) return bare.replace(...known);
  const isName = isOptional || /^[<{($%…]|^\.{3}|^[A-Z_]+$|\]$/.test(word);
  const value = isName || /^\w+$/.test(word) ? valueFor(bare) : undefined;
  // The program's own limit is part of what is graded.
  if (value === '4') return undefined;
  return value ?? (isName ? undefined : word);
}
