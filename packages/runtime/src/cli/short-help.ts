/** The help of `-h`, which fits on one screen. */
import type { Option } from '@hearsay/common/options/builders';
import { asStarted, helpCommand } from '../process/typed-command.js';
import { wrap } from './wrap.js';

/** The size of the smallest terminals, without the row of the next prompt. */
export const helpColumns = 80;
export const helpRows = 23;

interface Topics {
  readonly name: string;
  readonly usage: string;
  readonly summary: string;
  /** The most important option comes first, since the last ones are left out if they do not fit. */
  readonly options: readonly Option[];
  readonly args?: { readonly usage: string; readonly help: string };
  readonly example: readonly string[];
}

export function shortHelp({ name, usage, summary, args, options, example }: Topics): string {
  const [purpose = ''] = summary.split('\n');
  const texts = [
    `Usage: ${asStarted(name)} ${usage}`,
    purpose,
    ...(args ? [`${args.usage}: ${args.help}`] : []),
  ];
  const above = [...texts.flatMap((text) => wrap(text, helpColumns)), ''];
  const below = [
    '',
    'Example:',
    ...example,
    `All options and examples: ${helpCommand(`${name} --help`)}`,
  ];
  const rows = optionRows(options);
  while ([...above, ...rows.flat(), ...below].length > helpRows && rows.length > 0) rows.pop();
  return `${[...above, ...rows.flat(), ...below].join('\n')}\n`;
}

export function descriptionOf({ kind, help, fallbackText }: Option): string {
  return kind === 'switch' ? help : `${help} (default: ${fallbackText})`;
}

function optionRows(options: readonly Option[]): string[][] {
  const termOf = ({ flag, placeholder }: Option) =>
    placeholder ? `${flag} <${placeholder}>` : flag;
  const width = Math.max(...options.map((option) => termOf(option).length));
  return options.map((option) =>
    wrap(descriptionOf(option), helpColumns, `  ${termOf(option).padEnd(width)}  `),
  );
}
