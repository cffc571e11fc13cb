/**
 * Every log record, with its fields and meaning. The types, the log format and its parser are
 * derived from this table, and a test compares the table in PROTOCOL.md with it.
 *
 * A field is a text, a number or a list of node addresses; `?` marks an optional one. `from` is the
 * connection or node that caused the record. `screen: false` records are only written to the file.
 */
import { AGENT_RECORDS } from './agent-records.js';

export type FieldKind = 'text' | 'number' | 'list' | 'text?' | 'number?' | 'list?';

interface RecordKind {
  readonly fields: Readonly<Record<string, FieldKind>>;
  readonly meaning: string;
  readonly screen?: false;
}

/** Fields are in the order of the log line. */
export const RECORDS = {
  // Both programs
  'seed-started': {
    fields: {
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
    },
    meaning: 'a seed has started; its version and settings',
  },
  'peer-started': {
    fields: {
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
    },
    meaning: 'a peer has started; its version and settings',
  },
  stopped: { fields: { reason: 'text' }, meaning: 'the process ends normally' },
  dropped: {
    fields: { reason: 'text', bytes: 'number', text: 'text', from: 'text' },
    meaning: 'an invalid message was dropped; its beginning, and where it came from',
  },
  'dropped-more': {
    fields: { count: 'number' },
    meaning:
      'the number of further records caused by other nodes (drops, refusals, registrations) ' +
      'that were suppressed',
  },
  'left-out': {
    fields: { count: 'number' },
    meaning: 'the number of lines missing here, because the output was read or written too slowly',
  },
  evicted: {
    fields: { bound: 'text', from: 'text' },
    meaning: 'a limit was reached, and this connection or entry was removed',
  },
  'handshake-failed': {
    fields: { reason: 'text', from: 'text' },
    meaning: 'an incoming connection was refused because the client did not prove its identity',
  },
  'woke-late': {
    fields: { lateMs: 'number' },
    meaning: 'this process was paused (stopped, asleep, overloaded); no strikes are counted',
  },

  // Seeds
  registered: {
    fields: {
      peer: 'text?',
      seed: 'text?',
      kind: 'text',
      message: 'text',
      listed: 'number?',
      from: 'text',
    },
    meaning: 'seed: a peer asked to be registered; peer: a seed answered the registration',
  },
  'register-refused': {
    fields: {
      peer: 'text',
      reason: 'text',
      message: 'text',
      fingerprint: 'text?',
      answeredBy: 'text?',
      from: 'text',
    },
    meaning:
      'seed: a registration was refused; with encryption, the key it was made with and the ' +
      'key at that address',
  },
  listed: {
    fields: { peer: 'text' },
    meaning: 'seed: the peer answered the dial-back and is now included in lists',
  },
  removed: {
    fields: { peer: 'text', reason: 'text', listed: 'number', reporter: 'text?', note: 'text?' },
    meaning: 'seed: the peer was removed from the list',
  },
  'report-refused': {
    fields: { peer: 'text', reason: 'text', reporter: 'text', note: 'text?', from: 'text' },
    meaning:
      'seed: a dead report removed no peer because it was `already removed`, `it answers`, or' +
      ' it was `not on the list`',
  },
  'report-forwarded': {
    fields: { peer: 'text', seed: 'text', message: 'text' },
    meaning: 'seed: an accepted dead report was forwarded to another seed',
  },
  'voter-present': {
    fields: { seed: 'text', key: 'text', voters: 'number', needed: 'number' },
    meaning: 'seed: another seed votes, with this key; how many do, and how many are a majority',
  },
  'voter-absent': {
    fields: { seed: 'text', reason: 'text', voters: 'number', needed: 'number' },
    meaning: 'seed: another seed does not vote, and why',
  },
  'own-key-refused': {
    fields: { by: 'text', remedy: 'text' },
    meaning: 'seed: a seed or a peer knows another key for this seed and refuses it; what to do',
  },
  voted: {
    fields: { peer: 'text', found: 'text', step: 'number', round: 'number' },
    meaning: 'seed: it has signed that its own probe found the peer `alive` or `silent`',
  },
  abstained: {
    fields: { peer: 'text' },
    meaning: 'seed: it does not vote against the peer, because it finds most peers silent',
  },
  'votes-missing': {
    fields: { peer: 'text', step: 'number', votes: 'number', needed: 'number', missing: 'list' },
    meaning: 'seed: its vote has no majority, so the list stays as it is; the round is repeated',
  },
  certified: {
    fields: { peer: 'text', step: 'number', round: 'number', seeds: 'list' },
    meaning:
      'seed: these seeds, a majority, have signed a step: odd lists the peer, even removes it',
  },
  'seed-status': {
    fields: {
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
    },
    meaning:
      'seed: its list (the beginning of a long one, and its length), some peers not listed ' +
      'yet, and its counters, at regular intervals',
    screen: false,
  },

  // Peers
  list: {
    fields: { peers: 'list', from: 'text' },
    meaning: 'peer: the peer list received from a seed',
  },
  union: { fields: { peers: 'list' }, meaning: 'peer: the union of all lists, oldest peers first' },
  'majority-reached': {
    fields: { registered: 'number', needed: 'number', seeds: 'list' },
    meaning: 'peer: it is registered with ⌊n/2⌋+1 seeds',
  },
  'majority-lacking': {
    fields: { registered: 'number', needed: 'number', seeds: 'list' },
    meaning: 'peer: fewer than ⌊n/2⌋+1 seeds answer; it joins the network and keeps trying',
  },
  'clock-differs': {
    fields: { aheadMs: 'number', others: 'list', remedy: 'text' },
    meaning:
      'peer: its clock differs so much from most seeds and neighbors that its messages are ' +
      'refused (negative: behind); what to do',
  },
  unreachable: {
    fields: { advertised: 'text', seeds: 'list', remedy: 'text' },
    meaning: 'peer: no seed can dial its advertised address, so it is not listed; what to do',
  },
  'seed-lost': {
    fields: { seed: 'text', reason: 'text', retryMs: 'number' },
    meaning: 'peer: a seed did not answer or the connection is closed; when it retries',
  },
  neighbor: {
    fields: { neighbor: 'text', kind: 'text', dialedBy: 'text', from: 'text' },
    meaning: 'peer: a neighbor is connected',
  },
  'key-refused': {
    fields: {
      peer: 'text',
      reason: 'text',
      mend: 'text',
      known: 'text?',
      fingerprint: 'text',
    },
    meaning:
      'peer: the node at this address has another key than expected and was refused; what to ' +
      'do if the new key is right',
  },
  moved: {
    fields: { peer: 'text', before: 'text', fingerprint: 'text' },
    meaning: 'peer: a known key is now at another address',
  },
  ping: {
    fields: { neighbor: 'text', ms: 'number' },
    meaning: 'peer: a neighbor answered a liveness request after this many milliseconds',
  },
  'liveness-sent': {
    fields: { message: 'text', to: 'text' },
    meaning: 'peer: a liveness request or reply was sent (`--log-liveness`)',
    screen: false,
  },
  'liveness-received': {
    fields: { message: 'text', from: 'text' },
    meaning: 'peer: a liveness request or reply was received (`--log-liveness`)',
    screen: false,
  },
  'neighbor-refused': {
    fields: { neighbor: 'text', reason: 'text', by: 'text', note: 'text?' },
    meaning: 'peer: a connect request was refused, by this node or by the other',
  },
  'connect-failed': {
    fields: { neighbor: 'text', reason: 'text' },
    meaning: 'peer: a peer could not be dialed or did not answer a connect request',
  },
  'neighbor-lost': {
    fields: { neighbor: 'text', reason: 'text', note: 'text?' },
    meaning: 'peer: a neighbor was removed',
  },
  'gossip-made': {
    fields: { message: 'text', hash: 'text', neighbors: 'number' },
    meaning:
      'peer: a message of its own, its hash (SHA-256, the ML entry), and to how many ' +
      'neighbors it was sent',
  },
  'gossip-received': {
    fields: {
      sentAt: 'text?',
      text: 'text?',
      signer: 'text?',
      message: 'text',
      hash: 'text',
      from: 'text',
    },
    meaning:
      'peer: first receipt of a message: local time, its hash (the ML entry), the sender; if ' +
      'present, its own date and text, and the key that signed it',
  },
  'cut-off': {
    fields: { last: 'text' },
    meaning: 'peer: the last neighbor is gone, so no messages are sent or received',
  },
  'shut-out': {
    fields: { peer: 'text', reason: 'text', forMs: 'number' },
    meaning: 'peer: this peer was banned for a while for sending too many or invalid messages',
  },
  'gossip-refused': {
    fields: { message: 'text', reason: 'text', from: 'text' },
    meaning: 'peer: a message was refused (its time, our own address, too many from there)',
  },
  strike: {
    fields: { neighbor: 'text', strikes: 'number' },
    meaning: 'peer: a liveness request was not answered within an interval, or the port is closed',
  },
  suspected: {
    fields: { neighbor: 'text', witnesses: 'list' },
    meaning: 'peer: a neighbor seems dead, and these other neighbors were asked to probe it',
  },
  'witness-answered': {
    fields: { neighbor: 'text', answer: 'text', from: 'text' },
    meaning: 'peer: a witness has found the suspected neighbor `alive` or `silent`',
  },
  'dead-reported': {
    fields: { peer: 'text', message: 'text', seeds: 'list?', note: 'text?', from: 'text?' },
    meaning:
      'peer: a dead-node message was sent to these seeds; seed: a dead-node message was ' +
      'received',
  },
  'ml-entry': {
    fields: { hash: 'text', message: 'text', sentTo: 'list', row: 'number?', from: 'text' },
    meaning:
      'peer: one row of the message list, with the connections it was sent to and received ' +
      'from; a row that is written as the list grows has its number, and is only in the file',
  },
  'ml-skipped': {
    fields: { count: 'number' },
    meaning: 'peer: messages came so fast that this many rows of the message list were not logged',
    screen: false,
  },
  'ml-size': {
    fields: { entries: 'number', shown: 'number', windowMs: 'number' },
    meaning: 'peer: how many digests the message list contains, and how many rows were logged',
  },
  left: { fields: { seeds: 'list' }, meaning: 'peer: it has told its seeds that it leaves' },
  'file-asked': {
    fields: { file: 'text', from: 'text' },
    meaning: 'peer: a client begins to fetch a shared file',
  },
  'file-refused': {
    fields: { file: 'text', reason: 'text', from: 'text' },
    meaning: 'peer: a request for a file was refused',
  },
  'search-passed': {
    fields: { file: 'text', peers: 'number', from: 'text' },
    meaning: 'peer: a search for a file that it does not have was forwarded to this many peers',
  },
  'file-found': {
    fields: { file: 'text', holder: 'text' },
    meaning: 'peer: a provider of a requested file was found',
  },
  'file-got': {
    fields: { file: 'text', bytes: 'number', hash: 'text', ms: 'number', holders: 'list' },
    meaning: 'peer: a file was downloaded and its SHA-256 is correct; its providers',
  },
  'file-missed': {
    fields: { file: 'text', reason: 'text' },
    meaning: 'peer: a file could not be downloaded',
  },
  'peer-status': {
    fields: {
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
    },
    meaning: 'peer: its seeds, neighbors and counters, at regular intervals',
    screen: false,
  },
  ...AGENT_RECORDS,
} as const satisfies Record<string, RecordKind>;

export type EventName = keyof typeof RECORDS;

interface FieldTypes {
  text: string;
  number: number;
  list: readonly string[];
}
type RequiredFields<F> = {
  -readonly [K in keyof F as F[K] extends `${string}?` ? never : K]: F[K] extends keyof FieldTypes
    ? FieldTypes[F[K]]
    : never;
};
type OptionalFields<F> = {
  -readonly [K in keyof F as F[K] extends `${string}?`
    ? K
    : never]?: F[K] extends `${infer T extends keyof FieldTypes}?` ? FieldTypes[T] : never;
};

/** A record without its time and node, which the log adds. */
export type LogRecord = {
  [E in EventName]: { readonly event: E } & Readonly<
    RequiredFields<(typeof RECORDS)[E]['fields']> & OptionalFields<(typeof RECORDS)[E]['fields']>
  >;
}[EventName];

export type RecordOf<E extends EventName> = Extract<LogRecord, { event: E }>;

type Fields = readonly (readonly [name: string, kind: FieldKind])[];

const fieldsByEvent = new Map<string, Fields>(
  Object.entries(RECORDS).map(([event, { fields }]) => [event, Object.entries(fields)]),
);

/** In the order of the log line. */
export function fieldsOf(event: EventName): Fields {
  return fieldsByEvent.get(event) as Fields;
}

/** Whether a record is also shown on the screen, and not only written to the file. */
export function isForScreen(record: LogRecord): boolean {
  if (record.event === 'ml-entry') return record.row === undefined;
  return !('screen' in RECORDS[record.event]);
}

export function isEventName(text: string): text is EventName {
  return Object.hasOwn(RECORDS, text);
}
