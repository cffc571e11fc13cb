/**
 * The limits that only a seed reads.
 * common/src/limits.ts explains the names, and has the limits that several packages read.
 */
import type { Limits, LimitsOf } from '@hearsay/common/limits';

export const SEED_LIMITS = {
  // Lists, probes and reports

  /** Bytes of a peer list for a classic peer, which reads 10,240 bytes once. */
  classicListBytesMax: 10_240,
  /**
   * `registered` records per address and second, after a burst of `connectionsPerPeerMax`. The
   * status record counts all registrations.
   */
  registeredRecordsPerSecondMax: 1,
  /**
   * Peers in a sample. With 4 picks and at most 64 neighbors, (64 / 4)² = 256 are enough: peers
   * that a smaller sample would favor then reach the neighbor limit anyway.
   */
  sampledPeersMax: 256,
  /**
   * Registered peers that have not answered yet. A separate limit, so that they cannot displace
   * listed peers.
   */
  unlistedPeersMax: 25_000,
  /** Unlisted peers that a status record names. The record also contains their count. */
  unlistedPeersShownMax: 100,
  /**
   * Registration connections per advertised address: its own, and a newer one after a restart.
   * With more, the second-oldest is closed.
   */
  connectionsPerPeerMax: 2,
  /**
   * Milliseconds for the answer of a listed peer that has not been reported, so that one packet may
   * be lost. This is less than the two seconds within which a new report must be decided.
   */
  routineProbeAnswerMs: 1_500,
  /**
   * Milliseconds for a reported classic peer. Many of these programs get slower with each
   * connection and take seconds. A dead one refuses the connection at once.
   */
  classicAnswerMs: 5_000,
  /** Milliseconds before retrying a probe that failed because the seed had no resources. */
  probeRetryMs: 1_000,
  /** Milliseconds for a new peer to start listening and answer the dial-back. */
  dialBackMs: 20_000,
  /** Milliseconds before the dial-back is repeated; doubled each time up to the next value. */
  dialBackPauseMs: 250,
  dialBackPauseMsMax: 4_000,
  /** Consecutive probes that a listed, unreported peer may miss before it is removed. */
  routineProbeStrikesMax: 3,
  /** Milliseconds after an answered probe in which further reports do not start a new probe. */
  refutedMs: 500,
  /** Reports on one peer that wait for the same probe. */
  waitingReportsMax: 64,
  /**
   * Milliseconds after a report without a port during which further ones for that IP are refused.
   * All peers at the IP have just been probed.
   */
  portlessReportPauseMs: 2_000,
  /**
   * Milliseconds after a removal during which a report without a port may still mean that peer. In
   * the assignment, all neighbors find a death within four intervals of 13 s.
   */
  lateReportMs: 52_000,
  /** Milliseconds for another seed to identify itself by an answer. */
  seedAnswerMs: 1_500,
  /** Reports queued for another seed until it is connected and its kind is known. */
  forwardedReportsMax: 256,

  // Majority decisions and the data file

  /**
   * Milliseconds before a round without a majority is repeated, or a removed address is probed
   * again. The pause is doubled each time up to the next value.
   */
  roundPauseMs: 2_000,
  roundPauseMsMax: 30_000,
  /** Milliseconds for which a removed address is probed again: classic peers register only once. */
  recheckMs: 600_000,
  /** Unlisted peers about which a seed votes at the same time: newcomers and removed peers. */
  ballotsMax: 25_000,
  /** Votes of one seed about one peer that are kept: those with the highest steps. */
  votesPerSeedMax: 4,
  /**
   * Burst of probes and skipped steps that one other seed can cause: ten thousand peers can join at
   * once.
   */
  voterProbesMax: 10_000,
  /** Such probes per second after the burst. */
  voterProbesPerSecondMax: 200,
  /**
   * Steps by which a vote may exceed the highest certified step. Steps below the current time in
   * milliseconds are exempt, so that a seed that has lost its data can catch up. A lying seed
   * therefore cannot make the steps overflow.
   */
  jumpStepsMax: 4,
  /**
   * Removals that a seed keeps until all seeds confirm them. Beyond this, it forgets the oldest.
   */
  removalsMax: 25_000,
  /** Milliseconds between two comparisons with another seed. They also detect dead connections. */
  digestIntervalMs: 30_000,
  /** Certificates sent to one seed at once: it needs 40 ms to check them. */
  certificatesAtOnceMax: 200,
  /** Milliseconds after which the next certificates follow. */
  certificatePauseMs: 100,
  /** Listed peers that a seed probes to learn whether its own network works. */
  controlProbesMax: 7,
  /**
   * Milliseconds for which a seed abstains while most peers are silent. Then it votes, since most
   * peers may really be gone.
   */
  abstainMs: 120_000,
  /** Bytes of a data file: twice the certificates of `peersMax` peers among twenty seeds. */
  dataFileBytesMax: 524_288_000,
} as const;

export type SeedLimits = Limits & LimitsOf<typeof SEED_LIMITS>;
