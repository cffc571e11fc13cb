/**
 * Decides whether output is colored: only on a terminal, unless `FORCE_COLOR` is set. `NO_COLOR`
 * (no-color.org) turns colors off.
 */
import pc from 'picocolors';

/** Functions of picocolors; they return the text unchanged if colors are off. */
export type Colors = ReturnType<typeof pc.createColors>;

/** The width and the colors with which text is laid out for one output stream. */
export interface TerminalStyle {
  readonly columns: number;
  readonly colors: Colors;
}

/** The rule of picocolors would also color pipes on CI machines. */
export function colorsFor(out: { readonly isTTY?: boolean }, env: NodeJS.ProcessEnv): Colors {
  const { NO_COLOR: no = '', FORCE_COLOR: force = '', TERM: term } = env;
  const wanted = force === '' ? out.isTTY === true && term !== 'dumb' : force !== '0';
  return pc.createColors(wanted && no === '');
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
