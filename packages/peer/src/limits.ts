/**
 * The limits that only a peer reads.
 * common/src/limits.ts explains the names, and has the limits that several packages read.
 */
import type { Limits, LimitsOf } from '@hearsay/common/limits';

export const PEER_LIMITS = {
  // Seeds and registration

  /** Bytes of a peer list from a seed: `peersPerListMax` IPv6 addresses and the receiver's own. */
  listBytesMax: 50_000,
  /**
   * Milliseconds of the longest pause if the seed is too busy for a TLS handshake. It is shorter,
   * so that the lists are complete soon after the overload.
   */
  busySeedBackoffMsMax: 8_000,
  /**
   * Milliseconds for the rest of a classic seed's list. Its pieces follow closely, but one that
   * starts inside an address is only read after `invalidTextSilenceMs`.
   */
  classicListMs: 10_000,
  /** Pieces of a classic seed's list. They are limited because each piece copies the list. */
  classicPiecesMax: 64,
  /**
   * Characters up to which a changed list is logged at once: 270 peers on one machine. Longer lists
   * are logged once per liveness interval to keep the log small.
   */
  listRecordCharactersMax: 4_096,
  /** Milliseconds for the first seed to reach this peer, before the peer checks its own address. */
  reachedMs: 10_000,
  /**
   * Further milliseconds for any node to reach it. A seed that lists the peer from an earlier run
   * probes it only about once a minute.
   */
  reachedByAnyMs: 80_000,
  /**
   * Milliseconds before the first refresh with too few neighbors; doubled each time up to
   * `refreshBackoffMsMax`.
   */
  refreshBackoffMs: 250,
  /**
   * Milliseconds for which `/seeds` waits for new lists, and after which it asks again. With the
   * regular refreshes, this stays below a seed's `listRequestsPerSecondMax`.
   */
  askedListsMs: 500,
  /** Dead-peer reports that are kept while no seed can be reached. */
  reportsPendingMax: 64,

  // Neighbors

  /** Milliseconds for the answer to a connect request; a full classic peer never answers. */
  connectAnswerMs: 1_500,
  /**
   * Milliseconds of silence after which an unknown seed gets the registration without the tag. A
   * slower seed gets both, so this leaves room for a program that sleeps two seconds.
   */
  silentSeedMs: 2_100,
  /** Milliseconds of such silence after a connect request. They count toward `connectAnswerMs`. */
  silentPeerMs: 1_200,
  /** Milliseconds for the next reaction of a program that has just reacted to the tag. */
  reactionMs: 300,
  /**
   * Milliseconds for that answer after a TLS handshake. Only Hearsay peers use TLS, and they always
   * answer, so giving up on a slow one would only waste the handshake.
   */
  tlsAnswerMs: 5_000,
  /**
   * Burst of connect requests: enough to join or to replace a hub's connections, and few enough for
   * a list of dead addresses.
   */
  connectRequestsMax: 32,
  /**
   * Connect requests per second after the burst, enough to find a live candidate among hundreds.
   * Attempts to restore a connection or to reach a lost neighbor do not count.
   */
  connectRequestsPerSecondMax: 10,
  /**
   * Milliseconds before a candidate that refused or failed is tried again, varied by 20 percent.
   * The pause is doubled each time up to the next value, which is short because a place may become
   * free at any time.
   */
  candidateBackoffMs: 5_000,
  candidateBackoffMsMax: 30_000,
  /**
   * Milliseconds before a load balancer is asked for further members. The pause doubles up to
   * `candidateBackoffMs`, and begins so short because peers that start together form separate
   * groups.
   */
  balancerBackoffMs: 50,
  /** Probes in a row that may all lead back to this peer, before it takes itself to be alone. */
  balancerProbesMax: 8,
  /**
   * Milliseconds of the longest backoff for a neighbor that was lost before it had answered a
   * liveness request and stayed connected for an interval. Such a neighbor only blocks a place.
   */
  unprovenBackoffMsMax: 300_000,
  /**
   * Consecutive connections to a neighbor that may break within an interval before it is removed.
   */
  brokenConnectionsMax: 3,
  /**
   * Milliseconds between two probes of a neighbor whose connection has closed, with `--detect
   * fast`. Three refusals then rule out a brief failure, and all seeds know of a death within a
   * second.
   */
  fastProbePauseMs: 100,
  /**
   * The same pause after a hang-up, and the wait before a live peer dials back. Six hang-ups leave
   * that peer a quarter of a second to connect, and a death is still known within a second.
   */
  hangUpPauseMs: 60,
  /** Milliseconds after which a hang-up is no refusal: a proxy's own dial may have timed out. */
  hangUpMsMax: 400,
  /**
   * Milliseconds from which a refusal counts as three strikes. Only Windows reports one so late: it
   * repeats a refused dial for two seconds, so the runtime raises `dialMs` there.
   */
  repeatedRefusalMs: 1_750,
  /** Burst of fast probes, which equals the default maximum number of neighbors. */
  fastProbesMax: 64,
  /**
   * Fast probes per second after the burst, so that short-lived peers cannot flood the log. Further
   * deaths are found by the regular liveness requests.
   */
  fastProbesPerSecondMax: 4,
  /** Candidates with a backoff that are remembered. */
  candidateBackoffsMax: 4_096,
  /** Milliseconds for which lost neighbors are retried, one per interval. This heals partitions. */
  lostNeighborMs: 3_600_000,
  /** Lost neighbors that are remembered in order to be retried. */
  lostNeighborsMax: 64,
  /** Messages queued for one classic neighbor; each needs its own connection. */
  classicQueueMax: 64,
  /** Forwarded messages in that queue. The rest of it is for the peer's own messages. */
  classicQueueRelayedMax: 48,
  /** Concurrent connections to one classic neighbor, which starts a thread for each. */
  classicConnectionsMax: 4,

  // Gossip

  /**
   * Milliseconds between the first neighbor and the first message, while other neighbors connect. A
   * peer sends sooner if it has dialed all its neighbors, and all are Hearsay peers that have
   * answered. That shortcut is not used with UDP, in a mesh or in the simulator.
   */
  gossipSettleMs: 200,
  /** Burst of new messages from one neighbor: a network of thousands after a pause. */
  neighborMessagesMax: 5_000,
  /**
   * Burst of new messages from one neighbor with `--transport udp`, where users type the messages.
   */
  typedMessagesMax: 1_000,
  /** Such messages per second after the burst: hundreds of users. */
  typedMessagesPerSecondMax: 100,
  /**
   * Invalid or excess messages before their sender is banned. A user may paste a page by mistake.
   */
  offencesMax: 200,
  /** Such offences that are forgiven per second. */
  offencesPerSecondMax: 1,
  /** Milliseconds of a ban; doubled each time up to the next value. */
  banMs: 60_000,
  banMsMax: 3_600_000,
  /** Hashes in the message list: 1,000 per second for the window and the clock skew. */
  messageHashesMax: 1_048_576,
  /**
   * Texts of the newest messages, sometimes twice as many, to recognize copies without hashing.
   * Copies arrive soon, and few texts stay in the CPU cache.
   */
  recentTextsMin: 1_024,
  /** Burst of indirect probes for neighbors that cannot reach a peer themselves. */
  indirectProbesMax: 64,
  /** Indirect probes per second after the burst; each needs a connection. */
  indirectProbesPerSecondMax: 2,
  /** Liveness intervals by which witnesses can delay a report, as many as the default strikes. */
  suspicionIntervals: 3,
  /**
   * Rows of the message list that are logged at once. A peer keeps this many rows however old they
   * are. `ml-skipped` counts rows that were evicted before they could be logged.
   */
  messageRowsMax: 100,
  /** Further senders and skipped neighbors in one row: the default of `--neighbors-max`. */
  rowNotesMax: 64,
  /** Milliseconds after which new rows are logged. A killed peer's log lacks only these. */
  newRowsMs: 1_000,
  /** Milliseconds before a message counts as missing: it may still be on its way. */
  repairSettleMs: 5_000,
  /** Message IDs in one repair message, as many as fit. */
  idsPerRepairMax: 50,
  /** Burst of messages sent to one neighbor for repair: twice all that are stored. */
  repairedMessagesMax: 8_192,
  /** Such messages per second after the burst: a tenth of `neighborMessagesPerSecondMax`. */
  repairedMessagesPerSecondMax: 100,
  /** Burst of comparisons that are answered; each reads all stored messages. */
  comparisonRequestsMax: 200,
  /** Comparisons per second after the burst: far more than repair after a partition needs. */
  comparisonRequestsPerSecondMax: 10,
  /**
   * Comparisons that a new peer has forwarded and remembers, two per neighbor. The same number is
   * accepted as a burst from one neighbor, then one per `repairSettleMs`.
   */
  forwardedComparisonsMax: 128,

  // Liveness in a mesh

  /** Liveness intervals between two requests that check the next idle link of a resting mesh. */
  idleLinkIntervals: 2,
  /** Liveness intervals between two dials of a `lan` mesh to any of its members that have ended. */
  endedMemberIntervals: 10,
  /** Strikes after which a peer tells the other members that its neighbor is a suspect. */
  suspectStrikes: 1,
} as const;

export type PeerLimits = Limits & LimitsOf<typeof PEER_LIMITS>;
