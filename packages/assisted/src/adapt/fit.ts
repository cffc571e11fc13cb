/** The verdict on an adapter, which `lab adapt` and `lab check` end with. */
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import type { MessageKind } from '../adapters/dialect.js';
import type { CheckName } from '../judge/check-registry.js';

/** A part of an adapter that the lab cannot rely on, or a check that it cannot decide with it. */
export interface Misfit {
  readonly part: MessageKind | CheckName | 'start' | 'runtime' | 'guest' | 'seed log' | 'peer log';
  /** What a person should look at, as a sentence. */
  readonly line: string;
}

export interface Fit {
  readonly verdict: 'fit' | 'fit-except' | 'not-fit';
  /** Of `fit-except`: the IDs of the rubric items that may stay open or be misjudged. */
  readonly items: readonly string[];
  /** What a person should look at, the most important first. */
  readonly lines: readonly string[];
}

const neighborItems = ['connects-to-peers', 'refusal-is-no-neighbor'];

/** The items that rest on each part. All items rest on the parts that are missing here. */
export const itemsOf: Partial<Record<Misfit['part'], readonly string[]>> = {
  runtime: ['chooses-and-keeps-seeds'],
  guest: ['refusal-is-no-neighbor'],
  registered: ['registers-with-majority'],
  'list-request': ['takes-the-union'],
  connect: neighborItems,
  accepted: neighborItems,
  refused: ['refusal-is-no-neighbor'],
  'liveness-request': ['probes-and-answers', 'three-misses-first'],
  'liveness-reply': ['probes-and-answers'],
  'dead-node': [
    ...['reports-killed-neighbor', 'reports-frozen-neighbor', 'three-misses-first'],
    ...['reports-to-all-seeds', 'reports-once', 'seeds-remove-dead', 'logs-membership'],
  ],
  'seed log': ['logs-membership'],
  'peer log': ['logs-first-receipt', 'logs-time', 'logs-sender', 'logs-membership'],
  'registers-with-majority': ['registers-with-majority', 'chooses-and-keeps-seeds', 'late-joiner'],
  'keeps-running': ['overlay-connected', 'gossips-on-time', 'forwards-to-all', 'late-joiner'],
  'registrations-logged': ['logs-membership'],
  'has-neighbors': ['connects-to-peers', 'overlay-connected', 'power-law'],
  'messages-distinct': ['messages-distinct'],
  'gossip-reaches-everyone': ['forwards-to-all'],
  'once-per-link': ['forwards-to-all', 'not-back-to-sender', 'once-per-link'],
  'receipts-logged': ['logs-first-receipt'],
  'receipts-have-time': ['logs-time'],
  'receipts-name-sender': ['logs-sender'],
};

/** More items have over a third of the points. */
const openItemsMax = 10;

/** More would hide the point. */
const linesShown = 2;

export function fitOf(misfits: readonly Misfit[]): Fit {
  const grave = misfits.filter(({ part }) => itemsOf[part] === undefined);
  const lines = [
    ...new Set([...grave, ...misfits].map(({ line }) => escapeControlCharacters(line))),
  ];
  const items = [...new Set(misfits.flatMap(({ part }) => itemsOf[part] ?? []))];
  if (grave.length > 0 || items.length > openItemsMax)
    return { verdict: 'not-fit', items: [], lines };
  return { verdict: misfits.length > 0 ? 'fit-except' : 'fit', items, lines };
}

/** The verdict, and below it the lines to look at. */
export function fitLines(
  { verdict, items, lines }: Fit,
  shown = linesShown,
): [string, ...string[]] {
  const head = {
    fit: 'Fit: the adapter fits the program.',
    'fit-except': `Fit except for these items: ${items.join(', ')}.`,
    'not-fit': 'Not fit: correct the adapter before you grade with it.',
  }[verdict];
  const more = lines.length > shown ? [`and ${lines.length - shown} more`] : [];
  return [head, ...[...lines.slice(0, shown), ...more].map((line) => `  ${line}`)];
}

/** The messages that every correct program sends. The program or its start may be at fault. */
const absences: Partial<Record<MessageKind, string>> = {
  register: 'No peer registered with a seed. Check how the peers are started.',
  list: 'No seed sent a list of peers. Check how the seeds are started.',
  gossip: 'No peer sent a gossip message. Check whether the program needs input to begin.',
  'liveness-request': 'No peer sent a liveness request that the grader recognized.',
  'dead-node': 'No peer reported the dead peer. Check whether the program ever does.',
};

/**
 * @param pings whether the peers call `ping` instead of sending liveness requests.
 * @param unread a message of an unknown kind that may be the missing one.
 */
export function absenceOf(part: MessageKind, pings: boolean, unread?: string): Misfit[] {
  const line = pings && part === 'liveness-request' ? undefined : absences[part];
  const hint = unread === undefined ? '' : ` The grader did not understand \`${unread}\`.`;
  return line === undefined ? [] : [{ part, line: line + hint }];
}
