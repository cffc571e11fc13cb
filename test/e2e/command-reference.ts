/**
 * Writes the reference of all commands and flags. It starts at `hearsay --help` and follows each
 * command that a help lists, so it finds every option table without a list of its own.
 */
import { join } from 'node:path';
import { root } from '../kit/folders.js';
import { runWell } from '../kit/programs.js';

export interface CommandHelp {
  /** The words that call the command. */
  readonly words: readonly string[];
  readonly help: string;
}

/** A group of flags, arguments or commands, with the heading that the help gives it. */
interface Group {
  readonly heading: string;
  readonly rows: readonly (readonly [term: string, text: string])[];
}

/** What a program's `--help` prints. */
export async function helpText(
  [program, ...words]: readonly string[],
  flag = '--help',
): Promise<string> {
  const workspace = program === 'hearsay' ? 'lab' : `${program}`;
  const launcher = join(root, 'packages', workspace, 'bin', `${program}.js`);
  const { stdout } = await runWell([process.execPath, launcher, ...words, flag]);
  return stdout;
}

/** A command and all its subcommands, in the order of the helps. */
export async function commandsBelow(words: readonly string[]): Promise<CommandHelp[]> {
  const help = await helpText(words);
  const names = groupsIn(help).flatMap(({ rows }) => rows.map(([term]) => term).filter(isCommand));
  const below = await Promise.all(names.map((name) => commandsBelow([...words, name])));
  return [{ words, help }, ...below.flat()];
}

export function referenceOf(commands: readonly CommandHelp[]): string {
  return `${commands.flatMap(sectionOf).join('\n\n')}\n`;
}

function isCommand(term: string): boolean {
  return /^[a-z]/.test(term);
}

function isGroup(paragraph: string): boolean {
  return /^.+:\n {2}\S/.test(paragraph);
}

/** The paragraphs of a help before its examples. */
function paragraphsOf(help: string): string[] {
  return help.slice(0, help.indexOf('\n\nExamples:')).split(/\n\n+/);
}

function groupsIn(help: string): Group[] {
  return paragraphsOf(help)
    .filter(isGroup)
    .map((paragraph) => {
      const [heading = '', ...entries] = paragraph.split(/\n {2}(?=\S)/);
      const rows = entries
        .map((entry) => entry.split(/\s{2,}/))
        .map(([term = '', ...lines]) => [term, lines.join(' ')] as const)
        .filter(([term]) => !/^(-h, --help|--version)$/.test(term));
      return { heading: heading.slice(0, -1), rows };
    })
    .filter(({ rows }) => rows.length > 0);
}

function sectionOf({ words, help }: CommandHelp): string[] {
  const name = words.join(' ');
  const [usage = '', summary = '', ...notes] = paragraphsOf(help).filter((one) => !isGroup(one));
  const typed = name + usage.slice(usage.indexOf(' [options]'));
  const groups = groupsIn(help);
  return [
    `${words.length > 2 ? '###' : '##'} ${name}`,
    `\`${typed}\``,
    markdownOf(summary),
    ...groups.flatMap((group) => {
      const isPlain = /^(Options|Arguments|Commands)$/.test(group.heading);
      return [...(isPlain ? [] : [`**${group.heading}**`]), tableOf(group, words)];
    }),
    ...notes.map(markdownOf),
  ];
}

function tableOf({ rows }: Group, words: readonly string[]): string {
  const first = rows[0]?.[0] ?? '';
  const isFlag = first.startsWith('-');
  const header = isFlag
    ? ['flag', 'meaning', 'default']
    : [isCommand(first) ? 'command' : 'argument', 'meaning'];
  const body = rows.map(([term, text]) => {
    if (isCommand(term)) return [`[${term}](#${[...words, term].join('-')})`, markdownOf(text)];
    const code = `\`${term.replaceAll('|', '\\|')}\``;
    if (!isFlag) return [code, markdownOf(text)];
    const [, meaning = text, fallback = ''] = /^(.*) \(default: (.*)\)$/.exec(text) ?? [];
    return [code, markdownOf(meaning), markdownOf(fallback)];
  });
  const lines = [header, header.map(() => '---'), ...body];
  return lines.map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

/** Escapes the characters of a help that Markdown would interpret. */
function markdownOf(text: string): string {
  return text.replace(/[\\*<|[]/g, '\\$&');
}
