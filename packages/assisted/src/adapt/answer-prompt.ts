/** What a program wants to be told, by the words of its prompt or the name of its argument. */
import type { NodeRole } from '@hearsay/common/address';

/** As in an adapter. */
export interface PromptedAnswer {
  readonly after: string;
  readonly type: string;
}

const promptCharactersMax = 60;

/** The first rule that matches decides. */
const valuesByWords: readonly (readonly [words: RegExp, value: string])[] = [
  [/\b(?:ip|host|address)\W*:\W*port/, '{ip}:{port}'],
  [/\b(?:ip|host|address)\b.*(?:and|&) port/, '{ip} {port}'],
  [/\bport (?:number|num|no)\b/, '{port}'],
  [/\b(?:number of|how many|num|no\W* of|total) seed|seeds? count/, '{seeds-count}'],
  [/\bmax.*(?:peer|conn|neighb|degree)|(?:number of|how many).*(?:connect|neighb)/, '4'],
  [/\b(?:number of|how many|num) (?:peer|node)/, '1'],
  [/(?:\b|seed|peer|self|my|own|listen)port/, '{port}'],
  [
    /(?<!host |ip )\b(?:index|idx|id|i|which seed)\b|(?:seed|peer|node) (?:number|num|no)\b/,
    '{number}',
  ],
  [/(?:\b|self|my|own)ip\b|host|addr/, '{ip}'],
  [/\b(?:log|out)\w* ?(?:file|path)/, 'output{port}.txt'],
  [/conf|cfg|file|\bcsv/, '{config-file}'],
  [/name/, 'node{number}'],
  [/y\/n|\(y\)|\byes/, 'y'],
  [/(?:press|hit) (?:enter|return|any key) to (?:start|begin|cont|conn|join|reg)/, ''],
];

/** The value for a name such as `<SEED_PORT>` or `selfIp`, or for a question. */
export function valueFor(name: string): string | undefined {
  const words = name.replace(/([a-z])([A-Z])/g, '$1 $2').replace(/[_-]/g, ' ');
  return valuesByWords.find(([pattern]) => pattern.test(words.toLowerCase()))?.[1];
}

export function lastLineOf(said: string): string {
  return said.trim().split('\n').at(-1)?.trim() ?? '';
}

/** Whether the program's last words have no line end, end with a colon, or ask for input. */
export function isQuestion(said: string): boolean {
  if (!/(?:^|\n)\s*$/.test(said)) return true;
  return /[:?>=]$|^\W*(?:please |kindly )?(?:enter|type|give|input|choose|select|press)\b/i.test(
    lastLineOf(said),
  );
}

/** Whether a question is still part of the start, although the program listens already. */
export function isLateQuestion(said: string, given: readonly PromptedAnswer[]): boolean {
  const value = valueFor(lastLineOf(said)) ?? 'y';
  const isMenu = /exit|quit|stop|command|choice|message|kill|listening|\.\.\./i.test(
    lastLineOf(said),
  );
  const wasGiven = (type: string): boolean => given.some((answer) => answer.type === type);
  // A program that listens knows its own address, so it can only want that of a seed.
  const isOfSeed = wasGiven('{seeds-count}') || /seed/i.test(lastLineOf(said));
  const isWanted = /\{(?:ip|port)\}/.test(value) ? isOfSeed : !wasGiven(value);
  return !isMenu && value !== 'y' && isWanted && isQuestion(said);
}

/** @param given answers so far; a port is what most programs want first. */
export function answerFor(
  said: string,
  role: NodeRole,
  given: readonly PromptedAnswer[],
): PromptedAnswer {
  const question = lastLineOf(said);
  const usual = given.some(({ type }) => type === '{port}') ? '{ip}' : '{port}';
  // Examples and defaults in parentheses may name other things than the question does.
  const asked = /:\s*port/i.test(question) ? question : question.replace(/\(.*?\)/g, '');
  const type = valueFor(asked) ?? roleChoice(said, role) ?? valueFor(question) ?? usual;
  // Its numbers may differ from node to node.
  const [words = ''] = question.split(/\d+/).toSorted((a, b) => b.length - a.length);
  return { after: words.trim().slice(-promptCharactersMax), type };
}

/** The answer to a menu such as `1. Seed  2. Peer`, or to `seed or peer?`. */
function roleChoice(said: string, role: NodeRole): string | undefined {
  if (!/seed/i.test(said) || !/peer/i.test(said)) return undefined;
  const keyed = new RegExp(String.raw`\b(\d|[sp])\b\W+(?:[a-z]{1,6} ){0,3}?${role}`, 'i');
  return keyed.exec(said)?.[1] ?? role;
}
