/**
 * Every log record, with its meaning, its fields and how it is shown. The types of the records, the
 * log lines and their parser are derived from this table. `npm run cli-docs` generates
 * docs/reference/log-events.md from its groups, fields and comments.
 *
 * A field is a text, a number or a list of node addresses, and `?` marks an optional one. Fields
 * are in the order of the log line. `from` is the connection or node that caused the record.
 */
import type {
  AdmissionFailure,
  ConnectRefusal,
  GossipRefusal,
  HandshakeFailure,
  NeighborLoss,
  RemovalReason,
  ReportRefusal,
  SeedLoss,
} from '../reasons.js';
import { FORMER_RECORDS } from './migrations/former-records.js';

export type FieldKind = 'text' | 'number' | 'list' | 'text?' | 'number?' | 'list?';

/** How a record is shown on the screen, and at which level it reaches a program's logger. */
export type Severity = 'death' | 'warning' | 'normal';

interface RecordKind<Fields> {
  readonly fields: Fields;
  readonly severity: Severity;
  readonly screen?: false;
}

function shownAs(display: Omit<RecordKind<unknown>, 'fields'>) {
  return <const F extends Record<string, FieldKind>>(fields: F): RecordKind<F> => ({
    fields,
    ...display,
  });
}

const info = shownAs({ severity: 'normal' });
const warning = shownAs({ severity: 'warning' });
const death = shownAs({ severity: 'death' });
const fileOnly = shownAs({ severity: 'normal', screen: false });

/**
 * A text field that holds one of the given words. Only the compiler checks that, not the parser.
 */
function oneOf<Words extends string>() {
  return 'text' as 'text' & { readonly words: Words };
}

export const RECORDS = {
  ...FORMER_RECORDS,

  // Seeds and peers

  /**
   * The seed has started with these settings. `machine` is the host name, and `processTable` tells
   * other nodes whether they can look the process up.
   */
  'seed-started': info({
    version: 'text',
    node: 'text',
    process: 'number',
    machine: 'text?',
    processTable: 'text?',
    config: 'text',
    seeds: 'list',
    trustReports: 'text',
    probeIntervalMs: 'number',
    decide: 'text?',
    dataFile: 'text?',
    transport: 'text?',
    fingerprint: 'text?',
    closedBy: 'text?',
    network: 'text?',
  }),
  /** The peer has started with these settings. The first fields are those of `seed-started`. */
  'peer-started': info({
    version: 'text',
    node: 'text',
    process: 'number',
    machine: 'text?',
    processTable: 'text?',
    config: 'text?',
    seeds: 'list?',
    transport: 'text?',
    fingerprint: 'text?',
    closedBy: 'text?',
    network: 'text?',
    profile: 'text?',
    format: 'text?',
    overlay: 'text?',
    given: 'list?',
    connect: 'list?',
    diffusionMs: 'number?',
    share: 'text?',
    sharePort: 'number?',
    gossipIntervalMs: 'number?',
    gossipCount: 'number?',
    livenessIntervalMs: 'number',
    strikesMax: 'number',
    detect: 'text?',
    indirectProbes: 'text?',
    neighborsMin: 'number',
    neighborsMax: 'number',
    alpha: 'number?',
    rng: 'number',
  }),
  /** The node is exiting normally. */
  stopped: info({ reason: 'text' }),
  /** The node dropped an invalid message that begins with `text`. */
  dropped: warning({ reason: 'text', bytes: 'number', text: 'text', from: 'text' }),
  /** The log's rate limit suppressed this many records. */
  'dropped-more': warning({ count: 'number' }),
  /** This many lines were lost because the disk or screen was too slow. */
  'left-out': warning({ count: 'number' }),
  /** The node closed a connection or removed an entry to stay within the limit `bound`. */
  evicted: warning({ bound: 'text', from: 'text' }),
  /** The TLS handshake of an incoming connection failed. */
  'handshake-failed': info({ reason: oneOf<HandshakeFailure>(), from: 'text' }),
  /** TLS handshakes with a dialed node keep timing out. */
  'handshake-slow': warning({ remedy: 'text', from: 'text' }),
  /** Two nodes differ in secret or network name, or one refuses the other's certificate. */
  'not-admitted': warning({
    reason: oneOf<AdmissionFailure>(),
    remedy: 'text',
    dialedBy: oneOf<'us' | 'it'>(),
    from: 'text',
  }),
  /** The node's chain of certificates is valid until `expires`. */
  'certificate-read': fileOnly({ expires: 'text' }),
  /** The node's certificate, or one in its chain, expires soon or has expired. */
  'certificate-expiring': warning({ expires: 'text', reason: 'text', remedy: 'text' }),
  /** The node has read a changed file, and now trusts this many secrets or authorities. */
  'trust-changed': info({ file: 'text', trusted: 'number' }),
  /**
   * The node disconnected the nodes that still use a secret or authority which it no longer trusts.
   */
  'trust-ended': warning({ connections: 'number' }),
  /** A host name has new addresses. */
  'name-resolved': info({ name: 'text', addresses: 'list' }),
  /** A host name does not resolve, and the node keeps trying. */
  'name-unresolved': warning({ name: 'text', reason: 'text', remedy: 'text' }),
  /** The machine no longer has the IP on which the node listens. */
  'address-lost': warning({ ip: 'text', remedy: 'text' }),
  /** The machine again has the IP on which the node listens. */
  'address-restored': info({ ip: 'text' }),
  /** The node serves metrics and health checks at this URL. */
  'http-listening': info({ url: 'text' }),
  /** The process was frozen or busy for `lateMs`. The node counts no strikes for that time. */
  'woke-late': warning({ lateMs: 'number' }),

  // Seeds

  /** A peer registered with a seed. Both of them log this event. */
  registered: info({
    peer: 'text?',
    seed: 'text?',
    kind: 'text',
    message: 'text',
    listed: 'number?',
    from: 'text',
  }),
  /**
   * The seed refused a registration. `answeredBy` is the TLS key that the seed found at the peer's
   * address.
   */
  'register-refused': warning({
    peer: 'text',
    reason: 'text',
    message: 'text',
    fingerprint: 'text?',
    answeredBy: 'text?',
    from: 'text',
  }),
  /** The seed now includes the peer in its lists. */
  listed: info({ peer: 'text' }),
  /** The seed removed the peer. `listed` counts the remaining peers. */
  removed: death({
    peer: 'text',
    reason: oneOf<RemovalReason>(),
    listed: 'number',
    reporter: 'text?',
    note: 'text?',
  }),
  /** A dead-node report did not remove the peer. */
  'report-refused': warning({
    peer: 'text',
    reason: oneOf<ReportRefusal>(),
    reporter: 'text',
    note: 'text?',
    from: 'text',
  }),
  /** The seed forwarded a report to another seed. */
  'report-forwarded': info({ peer: 'text', seed: 'text', message: 'text' }),
  /** Another seed takes part in voting. */
  'voter-present': info({ seed: 'text', key: 'text', voters: 'number', needed: 'number' }),
  /** Another seed does not take part in voting. */
  'voter-absent': warning({ seed: 'text', reason: 'text', voters: 'number', needed: 'number' }),
  /** Another node refuses this seed, because it remembers a different key for it. */
  'own-key-refused': warning({ by: 'text', remedy: 'text' }),
  /** The seed voted that the peer is `alive` or `silent`. */
  voted: info({ peer: 'text', found: 'text', step: 'number', round: 'number' }),
  /** The seed did not vote, because it cannot reach most peers. */
  abstained: warning({ peer: 'text' }),
  /** A vote found no majority, and will be repeated. */
  'votes-missing': warning({
    peer: 'text',
    step: 'number',
    votes: 'number',
    needed: 'number',
    missing: 'list',
  }),
  /**
   * A majority of the seeds agreed to list the peer (if `step` is odd) or to remove it (if `step`
   * is even).
   */
  certified: info({ peer: 'text', step: 'number', round: 'number', seeds: 'list' }),
  /** The seed logs its peers and counters at intervals, if they have changed. */
  'seed-status': fileOnly({
    peers: 'list',
    listed: 'number?',
    unlisted: 'list',
    unlistedCount: 'number',
    registrations: 'number',
    reports: 'number',
    refused: 'number',
    removals: 'number',
    links: 'number',
    dropped: 'number',
    lost: 'number',
  }),

  // Peers

  /** The peer received this list from a seed. */
  list: info({ peers: 'list', from: 'text' }),
  /** The peer merged the lists of its seeds. The oldest peer comes first. */
  union: info({ peers: 'list' }),
  /** The peer is registered with a majority of the seeds. */
  'majority-reached': info({ registered: 'number', needed: 'number', seeds: 'list' }),
  /** Too few seeds answer, and the peer keeps trying. */
  'majority-lacking': warning({ registered: 'number', needed: 'number', seeds: 'list' }),
  /** The peer's clock is so wrong that others refuse its messages. */
  'clock-differs': info({ aheadMs: 'number', others: 'list', remedy: 'text' }),
  /** Seeds or other members cannot connect to the peer's address, or another peer has it too. */
  unreachable: info({ advertised: 'text', seeds: 'list', remedy: 'text' }),
  /** A seed did not answer, or its connection closed. */
  'seed-lost': warning({ seed: 'text', reason: oneOf<SeedLoss>(), retryMs: 'number' }),
  /** The peer has a new connection to a neighbor. */
  neighbor: info({
    neighbor: 'text',
    kind: oneOf<'hearsay' | 'classic'>(),
    dialedBy: oneOf<'us' | 'it'>(),
    from: 'text',
  }),
  /** The peer refused a node with an unexpected TLS key. `mend` says what you can do. */
  'key-refused': warning({
    peer: 'text',
    reason: 'text',
    mend: 'text',
    known: 'text?',
    fingerprint: 'text',
  }),
  /** A peer with a known TLS key now answers at another address. */
  moved: info({ peer: 'text', before: 'text', fingerprint: 'text' }),
  /** A neighbor replied after this round-trip time (with `--period`). */
  ping: info({ neighbor: 'text', ms: 'number' }),
  /**
   * The peer sent a liveness request or reply. With `connection=separate`, it did not use a
   * neighbor's link.
   */
  'liveness-sent': fileOnly({ message: 'text', connection: 'text?', to: 'text' }),
  /** The peer received a liveness request or reply. */
  'liveness-received': fileOnly({ message: 'text', connection: 'text?', from: 'text' }),
  /**
   * This peer (`by=us`) or the other peer refused a connect request. With `from`, the other node
   * had dialed this peer, and `neighbor` is the same temporary address unless its key is known.
   */
  'neighbor-refused': warning({
    neighbor: 'text',
    reason: oneOf<ConnectRefusal>(),
    by: 'text',
    remedy: 'text?',
    note: 'text?',
    from: 'text?',
  }),
  /** Another peer did not answer a connect request. */
  'connect-failed': info({ neighbor: 'text', reason: 'text' }),
  /** The peer removed a neighbor. */
  'neighbor-lost': warning({ neighbor: 'text', reason: oneOf<NeighborLoss>(), note: 'text?' }),
  /** The peer sent its own message to this many neighbors. */
  'gossip-made': info({ message: 'text', hash: 'text', neighbors: 'number' }),
  /** The peer received a message for the first time. */
  'gossip-received': info({
    sentAt: 'text?',
    text: 'text?',
    signer: 'text?',
    message: 'text',
    hash: 'text',
    from: 'text',
  }),
  /** The peer lost its last neighbor. */
  'cut-off': info({ last: 'text' }),
  /** The peer banned a node for invalid or too many messages. */
  'shut-out': info({ peer: 'text', reason: 'text', forMs: 'number' }),
  /** The peer refused a new message. */
  'gossip-refused': warning({
    message: 'text',
    reason: oneOf<GossipRefusal | `${GossipRefusal} (${string})`>(),
    from: 'text',
  }),
  /**
   * A neighbor missed a liveness check. Either the request with the timestamp `request` got no
   * reply, or the peer could not send a request.
   */
  strike: warning({ neighbor: 'text', strikes: 'number', reason: 'text?', request: 'text?' }),
  /** The peer asked other neighbors to probe a silent neighbor. */
  suspected: info({ neighbor: 'text', witnesses: 'list' }),
  /** Another neighbor probed the silent neighbor, and found it `alive` or `silent`. */
  'witness-answered': info({ neighbor: 'text', answer: 'text', from: 'text' }),
  /**
   * In a peer's log, the peer sent a dead-node report. In a seed's log, the seed received a report
   * from the peer `sender` or from another seed.
   */
  'dead-reported': death({
    peer: 'text',
    message: 'text',
    seeds: 'list?',
    sender: 'text?',
    forwarded: 'text?',
    note: 'text?',
    from: 'text?',
  }),
  /**
   * This is a row of the Message List. It names the neighbors that sent the message, those that got
   * it, and those that the peer skipped.
   */
  'ml-entry': info({
    hash: 'text',
    message: 'text',
    sentTo: 'list',
    alsoFrom: 'list?',
    crossedWith: 'list?',
    skipped: 'text?',
    row: 'number?',
    from: 'text',
  }),
  /** The peer sent a message of its Message List to a neighbor that had missed it. */
  'ml-requested': fileOnly({ hash: 'text', sentTo: 'text' }),
  /** Messages arrived so fast that the peer did not log this many rows of its Message List. */
  'ml-skipped': fileOnly({ count: 'number' }),
  /** The Message List has this many entries. */
  'ml-size': info({ entries: 'number', shown: 'number', windowMs: 'number' }),
  /** The peer is leaving the network. */
  left: info({ seeds: 'list' }),
  /** The peer logs its connections and counters at intervals, if they have changed. */
  'peer-status': fileOnly({
    seeds: 'list',
    neighbors: 'list',
    struck: 'list',
    made: 'number',
    received: 'number',
    duplicates: 'number',
    refused: 'number',
    sent: 'number',
    ml: 'number',
    reports: 'number',
    links: 'number',
    dropped: 'number',
    lost: 'number',
  }),

  // File sharing

  /** A client began to download a file. */
  'file-asked': info({ file: 'text', from: 'text' }),
  /** The peer refused a request for a file. */
  'file-refused': info({ file: 'text', reason: 'text', from: 'text' }),
  /** The peer forwarded a search to this many peers. */
  'search-passed': info({ file: 'text', peers: 'number', from: 'text' }),
  /** A search found a peer that has the file. */
  'file-found': info({ file: 'text', holder: 'text' }),
  /** The peer downloaded and verified a file. */
  'file-got': info({ file: 'text', bytes: 'number', hash: 'text', ms: 'number', holders: 'list' }),
  /** The peer could not download a file. */
  'file-missed': info({ file: 'text', reason: 'text' }),

  // Members, topics, queries and handlers

  /**
   * A member changed: `join`, `update`, `suspect`, `dead` or `left`. `before` is its former
   * address.
   */
  member: fileOnly({
    peer: 'text',
    change: 'text',
    name: 'text?',
    tags: 'text?',
    before: 'text?',
    from: 'text',
  }),
  /** The peer published a topic message or a large message. */
  published: info({
    topic: 'text?',
    text: 'text?',
    bytes: 'number',
    id: 'text',
    neighbors: 'number',
  }),
  /** The peer received a topic message or a large message. */
  delivered: info({ topic: 'text?', text: 'text?', bytes: 'number', id: 'text', author: 'text' }),
  /**
   * The peer will never get `missed` messages of an author. With `atMost`, that number is an upper
   * bound. With `unknown`, the peer knows neither the number nor the authors of the lost messages.
   */
  gap: warning({
    author: 'text',
    missed: 'number',
    atMost: 'text?',
    unknown: 'text?',
    reason: 'text',
  }),
  /**
   * The peer is closing, and still waits for a member to acknowledge this many messages and map
   * entries.
   */
  'handover-waiting': warning({ messages: 'number', entries: 'number' }),
  /**
   * The peer closed before a remaining member had acknowledged this many messages and map entries.
   * With a `note`, it was the last member, as at the normal end of a network.
   */
  'handover-failed': warning({
    messages: 'number',
    entries: 'number',
    remedy: 'text',
    note: 'text?',
  }),
  /**
   * The peer closed while it reached no remaining member. This many messages and map entries are
   * lost if the members that acknowledged them have crashed.
   */
  'handover-doubtful': warning({ messages: 'number', entries: 'number' }),
  /**
   * A classic program is in the network, so the peer publishes at most `perSecond` texts without a
   * topic a second.
   */
  'old-version': warning({ perSecond: 'number', remedy: 'text' }),
  /** A call of `publish` has waited five seconds for a slow reader at this member. */
  'slow-reader': warning({ name: 'text', peer: 'text', topic: 'text?', remedy: 'text' }),
  /** The maps were over their limits, so the peer removed the newest entries of an author. */
  'maps-full': warning({ evicted: 'number', author: 'text' }),
  /**
   * The peer is not ready, because it cannot get the current maps from the other members, or its
   * clock is wrong.
   */
  'not-ready': warning({ reason: 'text' }),
  /**
   * The peer has stopped waiting for a member, so its maps may lack entries that this member has.
   */
  'maps-incomplete': warning({ reason: 'text' }),
  /** The peer lacks the memory for the map entries of a neighbor, so it is not ready. */
  'maps-outdated': warning({ peer: 'text', entries: 'number', remedy: 'text' }),
  /** Maps are in use, but a classic program is in the network. */
  'maps-unsupported': warning({ remedy: 'text' }),
  /**
   * The peer lacks the memory for the subscriptions of all members. It has dropped those of `peer`,
   * which has the longest list of topics.
   */
  'topics-unknown': warning({ peer: 'text', remedy: 'text' }),
  /** The peer refused a query, topic message or large message. */
  'message-refused': warning({
    topic: 'text?',
    id: 'text',
    reason: 'text',
    author: 'text',
    from: 'text',
  }),
  /** The application rejected an author's messages, so the peer limits that author's rate. */
  slowed: warning({ author: 'text', from: 'text' }),
  /** The peer received a query that matches its tags. */
  'query-received': info({ text: 'text', id: 'text', author: 'text' }),
  /** The peer's query ended. The members in `silent` did not answer. */
  'query-ended': info({
    text: 'text',
    id: 'text',
    answers: 'number',
    silent: 'list',
    ms: 'number',
  }),
  /** The peer can connect to a member, but the connections repeatedly fail to carry data. */
  'link-stalled': warning({ neighbor: 'text', reason: 'text', remedy: 'text' }),
  /**
   * The peer could not send an answer or a receipt. A *detour* leads through another member, if the
   * peer cannot connect to the asker.
   */
  'answer-failed': warning({ id: 'text', reason: 'text', peer: 'text' }),
  /** A handler printed this line. */
  'handler-output': info({ on: 'text', run: 'number', stream: 'text', text: 'text' }),
  /** A handler succeeded. `about` names its member or message. */
  'handler-ended': info({
    on: 'text',
    run: 'number',
    command: 'text',
    about: 'text',
    ms: 'number',
  }),
  /** A handler failed, exceeded a limit, or could not start. */
  'handler-failed': warning({
    on: 'text',
    run: 'number?',
    command: 'text',
    about: 'text',
    reason: 'text',
  }),
  /** Redis clients can connect to this URL. */
  'redis-listening': info({ url: 'text' }),
  /** The peer disconnected a Redis client that has lost messages or exceeded a limit. */
  'redis-closed': warning({ client: 'text', name: 'text?', reason: 'text', remedy: 'text' }),
  /** A Redis client gave a wrong password or user. */
  'redis-refused': warning({ client: 'text', name: 'text?', reason: 'text', remedy: 'text' }),
  /** The peer disconnected a control client that exceeded a limit. */
  'control-closed': warning({ reason: 'text' }),
  /** The control socket's file was removed or replaced. */
  'control-lost': warning({ path: 'text', reason: 'text' }),
  /** The control socket works again. */
  'control-reopened': info({ path: 'text' }),
};

export type EventName = keyof typeof RECORDS;

type ValueOf<Kind> = Kind extends { words: infer Words }
  ? Words
  : Kind extends 'text' | 'text?'
    ? string
    : Kind extends 'number' | 'number?'
      ? number
      : readonly string[];

type ValuesOf<F> = {
  readonly [K in keyof F as F[K] extends `${string}?` ? never : K]: ValueOf<F[K]>;
} & {
  readonly [K in keyof F as F[K] extends `${string}?` ? K : never]?: ValueOf<F[K]> | undefined;
};

/** A record without its time and node, which the log adds. */
export type LogRecord = {
  [E in EventName]: { readonly event: E } & ValuesOf<(typeof RECORDS)[E]['fields']>;
}[EventName];

/**
 * Marks a `gossip-received` record whose message the peer had missed and requested. Only a terminal
 * shows the mark. It is no field, because scripts that count messages expect the line as it is.
 */
export const wasRequested = Symbol('wasRequested');

export type RecordOf<E extends EventName> = Extract<LogRecord, { event: E }>;

type Fields = readonly (readonly [name: string, kind: FieldKind])[];

const fieldsByEvent = new Map<string, Fields>(
  Object.entries(RECORDS).map(([event, { fields }]) => [event, Object.entries(fields)]),
);

/** The fields of an event, in the order of the log line. */
export function fieldsOf(event: EventName): Fields {
  return fieldsByEvent.get(event) as Fields;
}

/** Whether a record is also shown on the screen, and not only written to the file. */
export function isForScreen(record: LogRecord): boolean {
  if (record.event === 'ml-entry') return record.row === undefined;
  const { screen }: RecordKind<unknown> = RECORDS[record.event];
  return screen !== false;
}

export function isEventName(text: string): text is EventName {
  return Object.hasOwn(RECORDS, text);
}
