/** Answers the commands typed in a seed's terminal. */
import type { RecordOf } from '@hearsay/common/log/records';
import { pluralize } from '@hearsay/common/pluralize';
import { describeUnknown, typedTextOf, unknownCommand } from '@hearsay/common/typed-line';

type Status = RecordOf<'seed-status'>;

const helpLines = [
  '/peers  the Peer List of this seed, oldest peer first',
  '/help   these commands',
];

/** @returns the lines to print. */
export function answerTo(line: string, status: Status): readonly string[] {
  const text = typedTextOf(line);
  if (text === undefined) return [];
  switch (text.toLowerCase()) {
    case '/peers':
      return describePeers(status);
    case '/help':
      return helpLines;
    default:
      return [describeUnknown(unknownCommand(text, helpLines))];
  }
}

function describePeers(status: Status): string[] {
  const { peers, listed = peers.length, unlisted, unlistedCount } = status;
  const lines = [`${pluralize(listed, 'peer')} listed`, ...linesFor(peers, listed)];
  if (unlistedCount === 0) return lines;
  const heading = `${pluralize(unlistedCount, 'peer')} registered, but not listed yet`;
  return [...lines, heading, ...linesFor(unlisted, unlistedCount)];
}

/** A status names only the first peers of a long list. */
function linesFor(named: readonly string[], count: number): readonly string[] {
  return count > named.length ? [...named, `and ${count - named.length} more`] : named;
}
