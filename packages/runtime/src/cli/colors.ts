/**
 * Decides whether output is colored: only on a terminal, unless `FORCE_COLOR` is set. `NO_COLOR`
 * (no-color.org) turns colors off.
 */
import { styleText } from 'node:util';

const styles = ['bold', 'dim', 'red', 'green', 'yellow', 'cyan'] as const;

/** These functions return the text unchanged if colors are off. */
export type Colors = Readonly<Record<(typeof styles)[number], (text: string) => string>>;

/** The width and the colors with which text is laid out for one output stream. */
export interface TerminalStyle {
  readonly columns: number;
  readonly colors: Colors;
}

/** The rule of `styleText` would let `FORCE_COLOR` override `NO_COLOR`. */
export function colorsFor(out: { readonly isTTY?: boolean }, env: NodeJS.ProcessEnv): Colors {
  const { NO_COLOR: no = '', FORCE_COLOR: force = '', TERM: term } = env;
  const wanted = force === '' ? out.isTTY === true && term !== 'dumb' : force !== '0';
  const paint = (style: keyof Colors) => (text: string) =>
    wanted && no === '' ? styleText(style, text, { validateStream: false }) : text;
  return Object.fromEntries(styles.map((style) => [style, paint(style)])) as Colors;
}

/** The width of a terminal that does not report one. */
const columnsAssumed = 80;

/** The width and colors of a terminal. For a pipe, lines are endless and have no colors. */
export function terminalStyleOf(
  out: { readonly isTTY?: boolean; readonly columns?: number },
  env: NodeJS.ProcessEnv,
): TerminalStyle {
  const columns = out.isTTY === true ? out.columns || columnsAssumed : Number.POSITIVE_INFINITY;
  return { columns, colors: colorsFor(out, env) };
}
