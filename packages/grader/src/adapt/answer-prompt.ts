/** Answers what a program asks before it begins, as its adapter will. */

/** As in an adapter. */
export interface PromptedAnswer {
  readonly after: string;
  readonly type: string;
}

const promptCharactersMax = 60;

/** The likeliest first. */
const answersByWord: readonly (readonly [asked: RegExp, type: string])[] = [
  [/ip\s*:\s*port|address.*port/i, '{ip}:{port}'],
  [/(?:number|how many|count).*seeds/i, '{seeds-count}'],
  [/port/i, '{port}'],
  [/\bip\b|host|address/i, '{ip}'],
  [/config|file/i, '{config-file}'],
  [/name/i, '{port}'],
  [/y\/n|\(y\)|yes/i, 'y'],
];

/**
 * Whether the program's last words are a question: they end without a line end, or with a colon.
 */
export function isQuestion(said: string): boolean {
  const lines = said.split('\n');
  const last = lines.at(-1) ?? '';
  if (last.trim() !== '') return true;
  return /[:?>]\s*$/.test(lines.findLast((line) => line.trim() !== '') ?? '');
}

/** @param given answers so far; a port is what most programs want first. */
export function answerFor(said: string, given: readonly PromptedAnswer[]): PromptedAnswer {
  const question = said.split('\n').findLast((line) => line.trim() !== '') ?? '';
  const after = question.trim().slice(-promptCharactersMax);
  const known = answersByWord.find(([asked]) => asked.test(question));
  if (known !== undefined) return { after, type: known[1] };
  return { after, type: given.some(({ type }) => type === '{port}') ? '{ip}' : '{port}' };
}
