/** The limits of seeds that decide by majority or keep a data file. They are part of `LIMITS`. */
export const VOTING_LIMITS = {
  /**
   * Milliseconds before a round without a majority is repeated: more than a probe takes. Doubled
   * each time up to the next value.
   */
  roundPauseMs: 2_000,
  roundPauseMsMax: 30_000,
  /** Milliseconds for which a removed address is probed again: classic peers register only once. */
  recheckMs: 600_000,
  /** Peers without a listing about which a seed votes at once: newcomers and removed peers. */
  ballotsMax: 25_000,
  /** Votes of one seed about one peer that are kept: those with the highest steps. */
  votesPerSeedMax: 4,
  /** Burst of probes and skipped steps that one other seed can cause: ten thousand peers can join at once. */
  voterProbesMax: 10_000,
  /** Such probes per second after the burst. */
  voterProbesPerSecondMax: 200,
  /**
   * Steps by which a vote may exceed the highest step that a seed holds, once that is above the
   * milliseconds since the epoch. At the rate of votes, steps then grow more slowly than those.
   */
  jumpStepsMax: 4,
  /** Removals that wait until all seeds hold them. Beyond this, the oldest is forgotten. */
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
  /** Milliseconds between two attempts to write a data file after an error. */
  saveAgainMs: 1_000,
  /** Bytes of a data file: twice the certificates of `peersMax` peers among twenty seeds. */
  dataFileBytesMax: 524_288_000,
} as const;
