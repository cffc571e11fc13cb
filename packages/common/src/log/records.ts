/**
 * Every log record, with its meaning, its fields and how it is shown. The types of the records, the
 * log lines and their parser are derived from this table. A test compares the table in protocol.md
 * with the fields and the comments here.
 *
 * A field is a text, a number or a list of node addresses, and `?` marks an optional one. Fields
 * are in the order of the log line. `from` is the connection or node that caused the record.
 */
import type {
  ConnectRefusal,
  GossipRefusal,
  HandshakeFailure,
  NeighborLoss,
  RemovalReason,
  ReportRefusal,
  SeedLoss,
} from '../reasons.js';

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
  // Seeds and peers

  /** A seed has started, with this version and these settings. */
  'seed-started': info({
    version: 'text',
    node: 'text',
    process: 'number',
    config: 'text',
    seeds: 'list',
    trustReports: 'text',
    probeIntervalMs: 'number',
    decide: 'text?',
    dataFile: 'text?',
    transport: 'text?',
    fingerprint: 'text?',
  }),
  /** A peer has started, with this version and these settings. */
  'peer-started': info({
    version: 'text',
    node: 'text',
    process: 'number',
    config: 'text?',
    seeds: 'list?',
    transport: 'text?',
    fingerprint: 'text?',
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
  /** The process ends normally. */
  stopped: info({ reason: 'text' }),
  /** An invalid message was dropped. The record has its beginning and its sender. */
  dropped: warning({ reason: 'text', bytes: 'number', text: 'text', from: 'text' }),
  /** This many records that other nodes caused (drops, refusals, registrations) were suppressed. */
  'dropped-more': warning({ count: 'number' }),
  /** This many lines are missing here, because the output was read or written too slowly. */
  'left-out': warning({ count: 'number' }),
  /** A limit was reached, and this connection or entry was removed. */
  evicted: warning({ bound: 'text', from: 'text' }),
  /** An incoming connection was refused because the client did not prove its identity. */
  'handshake-failed': info({ reason: oneOf<HandshakeFailure>(), from: 'text' }),
  /** This process was paused (stopped, asleep or overloaded), so it counts no strikes. */
  'woke-late': warning({ lateMs: 'number' }),

  // Seeds

  /** A peer has asked this seed to register it, or a seed has answered this peer's registration. */
  registered: info({
    peer: 'text?',
    seed: 'text?',
    kind: 'text',
    message: 'text',
    listed: 'number?',
    from: 'text',
  }),
  /**
   * The seed has refused a registration. With encryption, the record has the key that made the
   * registration and the key that answers at the address.
   */
  'register-refused': warning({
    peer: 'text',
    reason: 'text',
    message: 'text',
    fingerprint: 'text?',
    answeredBy: 'text?',
    from: 'text',
  }),
  /** The peer has answered the seed's dial-back, and the seed now includes it in lists. */
  listed: info({ peer: 'text' }),
  /** The seed has removed the peer from its list. */
  removed: death({
    peer: 'text',
    reason: oneOf<RemovalReason>(),
    listed: 'number',
    reporter: 'text?',
    note: 'text?',
  }),
  /**
   * A dead report has removed no peer. The usual reasons are `already removed`, `it answers` and
   * `not on the list`.
   */
  'report-refused': warning({
    peer: 'text',
    reason: oneOf<ReportRefusal>(),
    reporter: 'text',
    note: 'text?',
    from: 'text',
  }),
  /** The seed has forwarded an accepted dead report to another seed. */
  'report-forwarded': info({ peer: 'text', seed: 'text', message: 'text' }),
  /** Another seed votes, with this key. `voters` seeds vote now, and `needed` are a majority. */
  'voter-present': info({ seed: 'text', key: 'text', voters: 'number', needed: 'number' }),
  /** Another seed does not vote, for this reason. */
  'voter-absent': warning({ seed: 'text', reason: 'text', voters: 'number', needed: 'number' }),
  /** A seed or a peer refuses this seed because it knows another key for it. */
  'own-key-refused': warning({ by: 'text', remedy: 'text' }),
  /** The seed has signed that its own probe found the peer `alive` or `silent`. */
  voted: info({ peer: 'text', found: 'text', step: 'number', round: 'number' }),
  /** The seed does not vote against the peer, because it finds most peers silent. */
  abstained: warning({ peer: 'text' }),
  /** The seed's vote has no majority, so the list stays as it is and the round is repeated. */
  'votes-missing': warning({
    peer: 'text',
    step: 'number',
    votes: 'number',
    needed: 'number',
    missing: 'list',
  }),
  /** These seeds, a majority, have signed a step. Odd steps list the peer, even ones remove it. */
  certified: info({ peer: 'text', step: 'number', round: 'number', seeds: 'list' }),
  /**
   * At regular intervals, the seed logs its list, some unlisted peers, and its counters. Of a long
   * list it logs the beginning and the length.
   */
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

  /** The peer has received this list from a seed. */
  list: info({ peers: 'list', from: 'text' }),
  /** The union of all lists that the peer has received, with the oldest peers first. */
  union: info({ peers: 'list' }),
  /** The peer is registered with ⌊n/2⌋+1 seeds. */
  'majority-reached': info({ registered: 'number', needed: 'number', seeds: 'list' }),
  /** Fewer than ⌊n/2⌋+1 seeds answer. The peer joins the network and keeps trying. */
  'majority-lacking': warning({ registered: 'number', needed: 'number', seeds: 'list' }),
  /**
   * The peer's clock differs so much from those of most seeds and neighbors that they refuse its
   * messages. `aheadMs` is negative if the clock is behind.
   */
  'clock-differs': info({ aheadMs: 'number', others: 'list', remedy: 'text' }),
  /** No seed can dial the address that the peer advertises, so the peer is not listed. */
  unreachable: info({ advertised: 'text', seeds: 'list', remedy: 'text' }),
  /** A seed did not answer, or its connection is closed. The peer retries after `retryMs`. */
  'seed-lost': warning({ seed: 'text', reason: oneOf<SeedLoss>(), retryMs: 'number' }),
  /** A neighbor is connected. */
  neighbor: info({
    neighbor: 'text',
    kind: oneOf<'hearsay' | 'classic'>(),
    dialedBy: oneOf<'us' | 'it'>(),
    from: 'text',
  }),
  /**
   * The peer has refused the node at this address, because it has another key than expected. `mend`
   * says what to do if the new key is right.
   */
  'key-refused': warning({
    peer: 'text',
    reason: 'text',
    mend: 'text',
    known: 'text?',
    fingerprint: 'text',
  }),
  /** A key that the peer knows is now at another address. */
  moved: info({ peer: 'text', before: 'text', fingerprint: 'text' }),
  /** A neighbor has answered a liveness request after this many milliseconds. */
  ping: info({ neighbor: 'text', ms: 'number' }),
  /** The peer has sent a liveness request or reply (`--log-liveness`). */
  'liveness-sent': fileOnly({ message: 'text', to: 'text' }),
  /** The peer has received a liveness request or reply (`--log-liveness`). */
  'liveness-received': fileOnly({ message: 'text', from: 'text' }),
  /** A connect request was refused, by this peer (`by=us`) or by the other node. */
  'neighbor-refused': warning({
    neighbor: 'text',
    reason: oneOf<ConnectRefusal>(),
    by: 'text',
    note: 'text?',
  }),
  /** Another peer could not be dialed, or did not answer a connect request. */
  'connect-failed': info({ neighbor: 'text', reason: 'text' }),
  /** The peer has removed a neighbor. */
  'neighbor-lost': warning({ neighbor: 'text', reason: oneOf<NeighborLoss>(), note: 'text?' }),
  /** The peer has sent its own message to this many neighbors. The SHA-256 is its ML entry. */
  'gossip-made': info({ message: 'text', hash: 'text', neighbors: 'number' }),
  /**
   * The peer has received a message for the first time. The SHA-256 is its ML entry. The record has
   * the message's own date and text, and the key that signed it, if there are any.
   */
  'gossip-received': info({
    sentAt: 'text?',
    text: 'text?',
    signer: 'text?',
    message: 'text',
    hash: 'text',
    from: 'text',
  }),
  /** The last neighbor is gone, so the peer sends and receives no messages. */
  'cut-off': info({ last: 'text' }),
  /** The named peer is banned for a while, because it sent too many or invalid messages. */
  'shut-out': info({ peer: 'text', reason: 'text', forMs: 'number' }),
  /** The peer has refused a message, for example for its time or because of a rate limit. */
  'gossip-refused': warning({
    message: 'text',
    reason: oneOf<GossipRefusal | `${GossipRefusal} (${string})`>(),
    from: 'text',
  }),
  /** A liveness request was not answered within an interval, or the neighbor's port is closed. */
  strike: warning({ neighbor: 'text', strikes: 'number' }),
  /** A neighbor seems dead, and the peer has asked these other neighbors to probe it. */
  suspected: info({ neighbor: 'text', witnesses: 'list' }),
  /** A witness has found the suspected neighbor `alive` or `silent`. */
  'witness-answered': info({ neighbor: 'text', answer: 'text', from: 'text' }),
  /** This peer has sent a dead-node message to these seeds, or this seed has received one. */
  'dead-reported': death({
    peer: 'text',
    message: 'text',
    seeds: 'list?',
    note: 'text?',
    from: 'text?',
  }),
  /**
   * One row of the message list, with the connections that the message went to and came from. A row
   * that is logged as the list grows has its number, and appears only in the file.
   */
  'ml-entry': info({ hash: 'text', message: 'text', sentTo: 'list', row: 'number?', from: 'text' }),
  /** Messages came so fast that this many rows of the message list were not logged. */
  'ml-skipped': fileOnly({ count: 'number' }),
  /** The message list contains this many digests, and this many of its rows were logged. */
  'ml-size': info({ entries: 'number', shown: 'number', windowMs: 'number' }),
  /** The peer has told its seeds that it leaves. */
  left: info({ seeds: 'list' }),
  /** A client begins to fetch a file that the peer shares. */
  'file-asked': info({ file: 'text', from: 'text' }),
  /** The peer has refused a request for a file. */
  'file-refused': info({ file: 'text', reason: 'text', from: 'text' }),
  /** The peer has forwarded a search for a file that it lacks to this many peers. */
  'search-passed': info({ file: 'text', peers: 'number', from: 'text' }),
  /** The peer has found a provider of a requested file. */
  'file-found': info({ file: 'text', holder: 'text' }),
  /** The peer has downloaded a file from these providers, and its SHA-256 is correct. */
  'file-got': info({ file: 'text', bytes: 'number', hash: 'text', ms: 'number', holders: 'list' }),
  /** The peer could not download a file. */
  'file-missed': info({ file: 'text', reason: 'text' }),
  /** At regular intervals, the peer logs its seeds, its neighbors and its counters. */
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

  // Peers: members, topics, queries, handlers and the control socket

  /** The member list has changed: `join`, `update`, `suspect`, `dead` or `left`. */
  member: fileOnly({ peer: 'text', change: 'text', name: 'text?', tags: 'text?', from: 'text' }),
  /** The peer has published a message on a topic, or a large message. */
  published: info({
    topic: 'text?',
    text: 'text?',
    bytes: 'number',
    id: 'text',
    neighbors: 'number',
  }),
  /** The peer has received a message on one of its topics, or a large message. */
  delivered: info({ topic: 'text?', text: 'text?', bytes: 'number', id: 'text', author: 'text' }),
  /** The peer has refused, ignored or rejected a query, a message on a topic or a large message. */
  'message-refused': warning({
    topic: 'text?',
    id: 'text',
    reason: 'text',
    author: 'text',
    from: 'text',
  }),
  /**
   * After rejected messages, the peer accepts one message a second of this author from this
   * neighbor.
   */
  slowed: warning({ author: 'text', from: 'text' }),
  /** The content of a large message has arrived, and its SHA-256 is correct. */
  'content-fetched': fileOnly({ id: 'text', bytes: 'number', ms: 'number', from: 'text' }),
  /** A neighbor promised the content of a large message, but did not deliver it. */
  'content-failed': warning({ id: 'text', reason: 'text', from: 'text' }),
  /** The peer has given up fetching a large message. */
  'content-missed': warning({ id: 'text', bytes: 'number', reason: 'text', author: 'text' }),
  /** The peer has received a query that matches its tags. */
  'query-received': info({ text: 'text', id: 'text', author: 'text' }),
  /** A query of the peer is over. `silent` lists the members that did not answer. */
  'query-ended': info({
    text: 'text',
    id: 'text',
    answers: 'number',
    silent: 'list',
    ms: 'number',
  }),
  /** An answer or a receipt could not be sent to the named peer. */
  'answer-failed': warning({ id: 'text', reason: 'text', peer: 'text' }),
  /** A handler has printed this line. */
  'handler-output': info({ on: 'text', run: 'number', stream: 'text', text: 'text' }),
  /** A handler has ended with exit code 0. `about` is the member or the ID that it ran for. */
  'handler-ended': info({
    on: 'text',
    run: 'number',
    command: 'text',
    about: 'text',
    ms: 'number',
  }),
  /** A handler has failed, was ended at a limit, or was not started. */
  'handler-failed': warning({
    on: 'text',
    run: 'number?',
    command: 'text',
    about: 'text',
    reason: 'text',
  }),
  /** The peer has disconnected a client of its control socket at a limit. */
  'control-closed': warning({ reason: 'text' }),
  /** The file of the control socket was removed or replaced, or cannot be made again. */
  'control-lost': warning({ path: 'text', reason: 'text' }),
  /** The peer listens at a control socket again. */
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
} & { readonly [K in keyof F as F[K] extends `${string}?` ? K : never]?: ValueOf<F[K]> };

/** A record without its time and node, which the log adds. */
export type LogRecord = {
  [E in EventName]: { readonly event: E } & ValuesOf<(typeof RECORDS)[E]['fields']>;
}[EventName];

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
  return RECORDS[record.event].screen !== false;
}

export function isEventName(text: string): text is EventName {
  return Object.hasOwn(RECORDS, text);
}
