/**
 * The limits that `common` or `runtime` reads, or that two of the seed, the peer and the service
 * read. Each other limit is in the limits.ts of its owner, and simulator/src/all-limits.ts lists
 * those tables. What follows holds for all of them.
 *
 * The name contains the unit, and the comment gives the reason for the value. Tests use smaller
 * values; users never need to change them.
 *
 * Plan files of the simulator can set each limit by its name. If you rename or remove a limit, add
 * a row to simulator/src/migrations/former-limits.ts.
 *
 * A *burst* is the amount that a rate limit allows at once. An *unidentified* connection belongs to
 * no neighbor and no registered peer. When a list is full, the node refuses the newest entry or
 * evicts the one that has been silent longest; node/eviction-policy.ts has the order for
 * connections. Limits of connections never count per IP, because a whole class may run on one
 * machine. A node lowers them, and says so, if its process may open too few files (`ulimit -n`).
 */
export const LIMITS = {
  // Messages and framing

  /** Bytes of one message. Classic programs read 1,024 bytes at once and lose the rest. */
  messageBytesMax: 1_024,
  /**
   * Milliseconds of silence after which a valid text without a line end counts as a message: `…:50`
   * may be the beginning of `…:5001`. This is several times the delay of a LAN, and too short for a
   * classic program to notice.
   */
  validTextSilenceMs: 150,
  /** Milliseconds of silence after which an invalid text without a line end is dropped. */
  invalidTextSilenceMs: 5_000,
  /**
   * Characters of an unknown message that the log quotes. Of a message that is too long, incomplete
   * or not text, the log quotes only the first 64 bytes.
   */
  quotedCharactersMax: 200,
  /**
   * Log records per second about drops, refusals, failed connections and evictions together, so
   * that a flood cannot fill the disk. `dropped-more` counts the rest.
   */
  droppedRecordsPerSecondMax: 20,
  /**
   * Burst of log records for each event that A13 requires (registrations, dead-node reports and
   * their outcomes), and for incoming neighbors. Ten thousand peers can join at once.
   */
  requiredRecordsMax: 10_000,
  /** Such records per second after the burst: 25 kB, less than 3 GB per day. */
  requiredRecordsPerSecondMax: 100,

  // Log file and screen

  /**
   * Bytes queued for the log file, and the same for the screen (`peer | less`): a hundred thousand
   * lines, more than any normal burst. Further lines are omitted and counted.
   */
  outputQueueBytesMax: 16_777_216,
  /** Milliseconds for which log lines are batched: not noticeable with `tail -f`. */
  logBatchMs: 50,
  /** Milliseconds to write the last lines before the process ends. A pager may never read them. */
  logFlushMs: 2_000,

  // Connections

  /** Connections of a seed: the registrations of all listed peers, and unidentified clients. */
  seedConnectionsMax: 104_096,
  /** Connections of a seed that do not belong to a listed peer. */
  seedUnidentifiedMax: 4_096,
  /** Connections of a peer: neighbors, seeds, and a class of clients that connect at once. */
  peerConnectionsMax: 1_024,
  /**
   * Bytes queued for one slow connection, not counting the message that filled its socket. Further
   * messages are dropped, and counted as `lost` in the status record. An unidentified connection
   * has no queue.
   */
  sendQueueBytesMax: 1_048_576,
  /** Bytes above which forwarded messages are dropped; the rest is for the node's own messages. */
  sendQueueRelayedBytesMax: 786_432,
  /** Bytes queued for all connections: sixty full queues. */
  nodeQueueBytesMax: 67_108_864,
  /** Bytes in all queues above which forwarded messages are dropped. */
  nodeQueueRelayedBytesMax: 50_331_648,
  /** Milliseconds until a client must send its first bytes; a user of `nc` has to type them. */
  firstBytesMs: 60_000,
  /** Milliseconds for which a new silent connection is not evicted. */
  evictionGraceMs: 1_000,
  /** Milliseconds of silence after which an unidentified connection is closed. */
  unidentifiedSilenceMs: 300_000,
  /**
   * Milliseconds to open a connection, including the TLS handshake. One lost SYN costs a second.
   */
  dialMs: 1_500,
  /**
   * Milliseconds for the TLS handshake of an incoming connection. The client gives up after
   * `dialMs`.
   */
  handshakeMs: 2_000,
  /**
   * Concurrent TLS handshakes of incoming connections, about 50 kB each. Beyond this, the oldest is
   * closed. A handshake takes milliseconds, so a flood cannot evict an honest peer.
   */
  handshakesMax: 1_024,
  /** Milliseconds by which a timer must be late to show overload: a quarter of `dialMs`. */
  overloadLateMs: 375,
  /** Milliseconds for which a node with TLS then counts as overloaded. */
  overloadMs: 3_000,
  /** Concurrent connect requests or probes of an overloaded node. */
  overloadHandshakesMax: 1,
  /** Milliseconds for the other side to read the last bytes and close a connection. */
  lingerMs: 2_000,
  /**
   * Closed connections that still wait for the other side. Beyond this, the oldest is destroyed.
   */
  lingeringConnectionsMax: 1_024,
  /** Bytes up to which a chunk is handled at once, ahead of the connections that send a lot. */
  smallChunkBytesMax: 4_096,
  /** Bytes of a larger chunk that are handled in one turn; a classic list fits. */
  sliceBytesMax: 16_384,
  /**
   * Milliseconds for which a node reads small chunks, and then as long large ones, before it checks
   * its timers. This is far less than any timeout, and enough for all honest neighbors.
   */
  turnMs: 50,

  // Lists and probes

  /** Peers on a seed's list, about a kilobyte each, and on a peer's merged list. */
  peersMax: 100_000,
  /** Peers in one list message. If more are listed, each peer gets a sample. */
  peersPerListMax: 1_000,
  /**
   * Burst of lists per connection. A peer without enough neighbors asks after 250 ms, 500 ms, 1 s,
   * then every 1.5 s (minus up to 20 percent), and starts again when it loses neighbors.
   */
  listRequestsMax: 10,
  /** Lists per connection and second after the burst. Further requests are dropped. */
  listRequestsPerSecondMax: 4,
  /**
   * Milliseconds for a seed's probe to connect, and as long again for the answer. A listed peer has
   * `dialMs` to accept the connection.
   */
  probeMs: 700,
  /** Concurrent probes; further ones are queued. */
  probesMax: 256,
  /** Concurrent probes that are reserved for new peers, newest first. */
  newcomerProbesMax: 64,
  /** Removed peers that a seed remembers, to recognize late reports on them. */
  removedPeersMax: 4_096,

  // Data files

  /** Milliseconds between two attempts to write a data file after an error. */
  saveRetryMs: 1_000,
  /** Characters of changes that wait for such an attempt. More need a rewrite of the whole file. */
  unsavedCharactersMax: 16_777_216,
  /**
   * Milliseconds after which an untouched lock of a data file is taken over, if the system cannot
   * tell whether its holder runs. Some file systems keep times in steps of two seconds.
   */
  lockSilenceMs: 3_000,

  // Registration and config files

  /**
   * Milliseconds before a lost seed is dialed again, varied by 20 percent. The pause is doubled
   * each time up to the next value, and is reset when another seed answers.
   */
  seedBackoffMs: 1_000,
  seedBackoffMsMax: 30_000,
  /** Milliseconds for a seed to answer a registration or a list request. */
  registerAnswerMs: 3_000,
  /** Milliseconds between two messages to a classic seed, which would read them as one. */
  classicSpacingMs: 200,
  /**
   * Milliseconds between refreshes with too few neighbors, once the pause has grown from
   * `refreshBackoffMs`. This is also the first backoff of a full candidate.
   */
  refreshBackoffMsMax: 1_500,
  /** Liveness intervals between refreshes with enough neighbors. */
  refreshIntervals: 5,
  /** Seeds in a config file. */
  seedsMax: 1_000,
  /** Bytes of a config file with `seedsMax` lines and comments, and of a key or certificate. */
  configBytesMax: 262_144,

  // Leaving

  /** Milliseconds to send the last messages when a peer leaves. */
  leaveMs: 500,

  // Gossip

  /**
   * Milliseconds for which messages are accepted and remembered, so that no message is accepted
   * twice. Messages cross a network of thousands within seconds.
   */
  messageWindowMs: 600_000,
  /**
   * Milliseconds that a timestamp may be in the future: clocks of lab machines differ by minutes.
   */
  clockSkewMs: 300_000,
  /**
   * Burst of new messages from all unlisted peers together: ten seconds of normal traffic. Classic
   * neighbors count here, since they use a new connection for each message.
   */
  unlistedMessagesMax: 500,
  /** Such messages per second after the burst: a classic network of 250 peers. */
  unlistedMessagesPerSecondMax: 50,
  /**
   * New messages per second from one neighbor, after a burst of `neighborMessagesMax`: about what
   * the message list is sized for.
   */
  neighborMessagesPerSecondMax: 1_000,
  /** Burst of messages that a neighbor has created itself. Further ones count as forwarded. */
  ownMessagesMax: 200,
  /** Such messages per second after the burst: twenty times `--timing quick`. */
  ownMessagesPerSecondMax: 20,
  /**
   * Pairs of author and neighbor for which a peer keeps a rate limit with `--transport udp`. Each
   * pair has the limit of `ownMessagesMax` and `ownMessagesPerSecondMax`.
   */
  countedAuthorsMax: 4_096,
  /** Current and past neighbors for which a peer keeps a rate limit: far more than is normal. */
  countedNeighborsMax: 1_024,
  /** Messages stored with text and connections, about 2 MB. Neighbors can request them. */
  recentMessagesMax: 4_096,
  /**
   * Milliseconds: maximum age of repaired messages. Half of the message window, so that they are
   * still accepted on arrival.
   */
  repairWindowMs: 300_000,
  /** Milliseconds between two comparisons, with one neighbor after the other. */
  repairIntervalMs: 30_000,

  // Liveness

  /**
   * Milliseconds for which a member behind a congested path is not called dead. TCP pauses for up
   * to this long between two retransmissions, and two windows of data take about as long at
   * 64 kbit/s.
   */
  congestionGraceMs: 120_000,

  // Data for the next run

  /** Peers whose keys are remembered, in this run and the next. */
  rememberedPeersMax: 4_096,
  /**
   * Messages remembered for the next run: 290 per second for the window and the skew. Loading them
   * takes a second or two and 40 MB.
   */
  rememberedMessagesMax: 262_144,
  /**
   * Bytes of the `--known-peers` file. A third of this holds `rememberedMessagesMax` messages. The
   * file is rewritten whenever a third has been appended, and then keeps at most a third.
   */
  knownPeersFileBytesMax: 69_206_016,
  /** The highest accepted message number: the largest safe integer of a float64. */
  messageNumberMax: Number.MAX_SAFE_INTEGER,

  // Memory

  /**
   * Bytes of the budget whose shares service/src/memory/budget.ts lists. A real peer takes the
   * limit of its heap instead, or half of its machine or container.
   */
  memoryBudgetBytes: 4_294_967_296,
  /** Bytes of the heap in which objects can stay. A real peer takes its old generation instead. */
  heapBytes: 4_294_967_296,

  // Members

  /** Bytes of the name, tags and topics in a member's record, so that it fits into a message. */
  profileBytesMax: 768,
  /**
   * Liveness intervals between two probes of members that answer as neighbors. Such a probe can
   * only find a firewall, and measure the round-trip time.
   */
  neighborProbeIntervals: 1,
  /**
   * Burst of new neighbors that a member of a resting mesh asks for their lists. They all know the
   * same members, so one more request follows in place of the others.
   */
  meshListsMax: 3,
  /** Milliseconds for a member to refute a claim of its death, before users see it as dead. */
  refuteMs: 1_000,

  // Topics

  /** Topics and patterns to which one peer can subscribe. */
  topicsMax: 100_000,
  /**
   * The weights of its patterns together. Each new topic may have to be matched with all patterns,
   * which takes up to their weight in steps for each byte of its name. Most patterns weigh 1.
   */
  patternWeightMax: 20_000,
  /** Bytes of a topic's name, and of a pattern. */
  topicBytesMax: 4_096,
  patternBytesMax: 1_024,
  /** Messages per second and author on a topic without a limit of its own. */
  topicMessagesPerSecondMax: 1_000,

  // Frames and large messages

  /** Bytes of any binary frame: the totals of `countedTopicsMax` long topics fit. */
  frameBytesMax: 196_608,
  /**
   * Unacknowledged bytes on a connection. With one more frame they fit into the connection's queue,
   * and at a round trip of 40 ms they allow 12 MB per second.
   */
  streamWindowBytes: 524_288,
  /** Bytes of a large message. Peers hold it in memory. */
  largeMessageBytesMax: 16_777_216,
} as const;

/** The names of a table, with any values. */
export type LimitsOf<Table> = { readonly [Name in keyof Table]: number };

export type Limits = LimitsOf<typeof LIMITS>;

/** Whether the network is open, and `--message-rate` has not been raised. */
export function hasUsualRate(limits: Limits): boolean {
  return limits.neighborMessagesPerSecondMax <= LIMITS.neighborMessagesPerSecondMax;
}

/**
 * Adds an owner's table to the limits that it was given. A given value wins, so a plan or a test
 * reaches each owner through one object. If no name is missing, the result is that object itself,
 * which thousands of simulated nodes then share.
 */
export function withDefaults<Table extends object, Given extends Limits>(
  table: Table,
  given: Given,
): Given & LimitsOf<Table> {
  const isComplete = Object.keys(table).every((name) => name in given);
  if (isComplete) return given as Given & LimitsOf<Table>;
  // With `{ ...table, ...given }`, V8 gives each result a shape of its own. That slows every read
  // of a limit in a process with many nodes.
  const entries = [...Object.entries(table), ...Object.entries(given)];
  return Object.fromEntries(entries) as Given & LimitsOf<Table>;
}
