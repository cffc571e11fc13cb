/** Reads the figures that goals and answers need from the rows of a benchmark. */
import { formatNumber, formatPercent } from '@hearsay/common/number-format';
import { groupsOf, medianAt } from '@hearsay/studies/rows';
import type { Row } from '@hearsay/studies/study';

/** The column with the number of the round. */
export const roundColumn = 'round';

/** Computes a figure from the rows of one round. It is NaN if something was not measured. */
export type Figure = (rows: readonly Row[]) => number;

/** The value of a column at one point. */
export function figureAt(column: string, point: Row): Figure {
  return (rows) => medianAt(rows, column, point);
}

/** The ratio of a column's values at two points. */
export function ratioOf(column: string, one: Row, other: Row): Figure {
  return (rows) => medianAt(rows, column, one) / medianAt(rows, column, other);
}

/** Adds the column `ofPlain`: each row's value divided by its plain variant's in the same round. */
export function withPlainShare(rows: readonly Row[], column: string, plainOf: (row: Row) => Row) {
  return groupsOf(rows, [roundColumn]).flatMap((round) =>
    round.map((row): Row => {
      const share = ratioOf(column, row, plainOf(row))(round);
      return { ...row, ofPlain: Number.isFinite(share) ? share : null };
    }),
  );
}

/** The median of all rounds as text, or a question mark if nothing was measured. */
export function numberAt(rows: readonly Row[], column: string, point: Row, decimals = 0): string {
  return formatNumber(medianAt(rows, column, point), decimals);
}

/** Like {@link numberAt}, for a share that is written in percent. */
export function percentAt(rows: readonly Row[], column: string, point: Row): string {
  const share = medianAt(rows, column, point);
  return Number.isNaN(share) ? '?' : formatPercent(share);
}
