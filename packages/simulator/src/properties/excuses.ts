/**
 * The list of excuses. An excuse lets a run pass a check that it would otherwise fail, because the
 * manual states that limit. Each holds only for the nodes and the time that its cause can reach.
 */

/** The page of the manual that states a limit, and the sentence on that page. */
interface Limit {
  readonly page: string;
  readonly sentence: string;
}

const on = (page: string) => (sentence: string) => ({ page: `docs/${page}.md`, sentence });
const limits = on('reference/limits');
const library = on('guides/library');
const security = on('reference/security');
const withinGap = limits('The peer or the subscription has started among the lost messages.');

export const excuses = {
  // A peer is ready without some map entries.

  'maps-given-up': limits(
    'Then they warn with `MAPS_INCOMPLETE`, and become ready without the entries.',
  ),
  'maps-holder-unknown': limits(
    'A new peer waits only for members that its `connect` or its seeds name, and that still run.',
  ),
  'maps-of-neighbor': limits(
    'A new peer is ready with the maps of one ready neighbor, even if that neighbor was cut off or became ready without some entries.',
  ),

  // The earlier of two concurrent writes wins.

  'order-by-wrong-neighbor': limits(
    "After 10,000 deletions, a neighbor's wrong clock can decide which of two concurrent writes wins.",
  ),

  // A subscriber gets a gap in place of messages.

  'retention-time': library('Peers retain messages in memory for five minutes (`retentionTime`)'),
  'retention-size': limits('The oldest is dropped. A subscriber that lacks it gets a `gap`.'),
  'validator-refuses': limits(
    "`refused`: a topic's limit or another peer's validator has stopped them.",
  ),
  'liar-refuses': security(
    'It can also pose as a validator, which causes a gap unless another path is quick.',
  ),
  'author-crashed': library(
    "An author's crash can lose the messages that it has not [flushed](#flushing-and-closing).",
  ),
  'close-warned': library('`close()` waits in the same way, but then closes anyway and warns.'),
  'holder-unreachable': limits(
    'A member may be a holder, but is unreachable. | It waits about 20 seconds for that member.',
  ),
  'holder-is-no-neighbor': limits('The network is no full mesh. | It asks only its neighbors'),
  'relay-has-waited': limits(
    'It asks only its neighbors, and waits at most a minute, or half of `retentionTime`.',
  ),
  'relay-closes': limits('The relay through which it waits closes. | It reports the gap at once.'),
  'delivered-before-restart': limits(
    'A peer also skips messages in this way if it cannot rule out that it has already delivered them.',
  ),

  // A gap is not exact.

  'subscribed-within-gap': withinGap,
  'started-within-gap': withinGap,
  'subscribed-before-gap': limits(
    'The subscription has started just before the lost messages, and the peer that reports them has started later or has forgotten their times.',
  ),
  'start-by-wrong-clock': limits(
    'Clocks disagree at the start of a subscription. The gap can then also cover older messages.',
  ),
  'sample-by-wrong-clock': limits(
    'Clocks disagree at the start of a subscription, and the author has ended.',
  ),
  'many-topics': limits(
    'The author uses many topics. The gap can then also reach the subscribers of similar names.',
  ),
  'only-lines-left': limits(
    'The author has died, and only a short text without a topic is left of its messages.',
  ),
  'liar-miscounts': security(
    'A neighbor that is the only path can also withhold them, and understate the loss.',
  ),
  'streams-forgotten': limits(
    "The oldest are forgotten, so gaps become less exact, and their authors' messages can be late.",
  ),
  'history-uncounted': limits(
    'A peer fetches the `history`, and all members that have counted the lost messages are gone.',
  ),
  'streams-unannounced': limits(
    'The members have forgotten the author. They remember about a thousand authors that have left.',
  ),

  // A loss goes unreported.

  'history-before-restart': limits(
    'With `--known-peers`, a restarted peer skips the history that had reached it before.',
  ),
  'holders-gone': limits('All peers that knew of the message are gone'),
  'paused-at-start': limits(
    "A virtual machine is paused in its peer's first three seconds, before the peer has a neighbor.",
  ),
  'sleep-behind-wrong-clock': limits(
    "The subscriber's machine sleeps, and a wrong clock hides that sleep and dates the message before the subscription.",
  ),
  'clock-drifts': limits(
    'A clock that runs too fast or too slowly dates the message before the subscription.',
  ),
  'entries-in-data-file': limits(
    'A peer that closes without a neighbor leaves its map entries only in its file.',
  ),

  // Only flooded lines connect an author and a subscriber.

  'only-classic-path': limits(
    'While the only path from an author leads through a classic program, a peer gets only short texts without a topic, and cannot ask for other messages, their counts or their ages.',
  ),

  // A subscription begins too early.

  'age-unknown': limits(
    "A relay has delayed the message, or the sender stays silent for five seconds when the subscriber asks for the message's age.",
  ),
  'age-by-wrong-clock': limits(
    'The message had to wait for a connection, and clocks disagree or a machine has slept.',
  ),

  // A message or a liveness reply is late.

  'delayed-by-liar': security(
    "With TLS, a neighbor cannot change, repeat or reorder another author's messages, but can delay them by seconds.",
  ),
  'relay-is-full': limits(
    'If its process or its link is too slow for them, they all wait once the retention is full.',
  ),
  'starved-by-lines': limits(
    'If they alone overload the link, they can delay liveness replies until a live member counts as dead.',
  ),

  // A live member behind a firewall is accused.

  'alone-before-firewall': limits('A peer without neighbors takes it for dead until they connect.'),
  'suspected-behind-firewall': limits('A narrow link can make it a suspect for a moment.'),

  // A close is slow.

  'copy-lacks-room': limits(
    'If no present member needs these copies, both calls wait at most 2.5 seconds for them.',
  ),

  // An ended member still counts as alive.

  'ended-behind-narrow-link': limits(
    'So they find a frozen or cut-off member up to two minutes later than usual.',
  ),
} as const satisfies Record<string, Limit>;

export type Excuse = keyof typeof excuses;

/** The excuses that have decided a verdict in one run. */
export class UsedExcuses {
  private readonly used = new Set<Excuse>();

  get names(): Excuse[] {
    return [...this.used].sort();
  }

  /**
   * Call this only when a check is about to fail.
   * @param excuse the one that applies, if any does.
   * @returns whether the check passes after all.
   */
  accept(excuse: Excuse | undefined | false): boolean {
    if (excuse) this.used.add(excuse);
    return Boolean(excuse);
  }
}
