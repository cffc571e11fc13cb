/**
 * The limits that only file sharing reads.
 * common/src/limits.ts explains the names, and has the limits that several packages read.
 */
import type { LimitsOf } from '@hearsay/common/limits';

export const FILE_LIMITS = {
  // Serving files

  /**
   * Bytes of the longest file that is sent whole: 64,000 as base64, and a datagram holds 65,507.
   */
  wholeFileBytesMax: 48_000,
  /**
   * Bytes of an answer to an unverified address: fits every network path (RFC 9000, 14), and is too
   * short to amplify an attack.
   */
  unverifiedReplyBytesMax: 1_200,
  /**
   * Burst of such answers per IP: enough for a classic program to fetch a folder of notes. Each may
   * be thirty times as long as its request.
   */
  unverifiedShortRepliesMax: 100,
  /** Such answers per second after the burst: 60 kB. */
  unverifiedShortRepliesPerSecondMax: 50,
  /** Milliseconds between two longer answers to one IP that has shown no token. */
  unverifiedPauseMs: 1_000,
  /** Longer answers per second to all unverified addresses: a class that starts at once. */
  unverifiedRepliesPerSecondMax: 64,
  /** Requests that wait because of these limits. Their files are read only when they are sent. */
  waitingRepliesMax: 64,
  /** Clients whose last longer answer is remembered: more than a minute of them. */
  answeredClientsMax: 4_096,
  /** Milliseconds after which tokens change; the previous one stays valid as long again. */
  tokenMs: 600_000,

  // Searches

  /** Times a search is forwarded: reaches a thousand nodes if each knows three others. */
  searchHopsMax: 7,
  /** Milliseconds for which a search is remembered and its answers are returned. */
  searchMs: 30_000,
  /** Milliseconds to find the first provider of a file. */
  findMs: 10_000,
  /** Milliseconds between searches for more providers during a download. */
  searchPauseMs: 2_000,
  /** Searches that are remembered at once. */
  searchesMax: 4_096,
  /** Burst of searches from one client; a user types one at a time. */
  searchesPerClientMax: 20,
  /** Searches from one client per second after the burst. */
  searchesPerSecondMax: 5,
  /**
   * Burst of forwarded searches in total; each costs a datagram to every file peer. The same number
   * is accepted from one file peer, since it forwards the searches of others.
   */
  forwardedSearchesMax: 200,
  /** Searches forwarded per second after the burst. */
  forwardedSearchesPerSecondMax: 50,
  /** Providers reported for one search: more do not make a download faster. */
  foundProvidersMax: 16,
  /** Providers among these that one neighbor may name, since it could invent them. */
  namedProvidersMax: 8,
  /** Milliseconds for which a node remembers the providers of a file. */
  knownProviderMs: 60_000,
  /** Files whose providers are remembered. */
  knownFilesMax: 4_096,

  // Other file peers

  /** Known file peers: as many as fit into a peer list of `unverifiedReplyBytesMax`. */
  filePeersMax: 24,
  /** File peers per IP, except for loopback, since one machine could invent many. */
  filePeersPerIpMax: 4,
  /** Places among the file peers that are reserved for neighbors. */
  sharingNeighborsMax: 16,

  // Downloads

  /** Concurrent downloads of a node. */
  fetchesMax: 16,
  /** Bytes of a block sent to another machine: fits every network path with its header. */
  blockBytes: 1_024,
  /** Bytes of a block sent within one machine, where datagrams can have any length. */
  localBlockBytes: 49_152,
  /** Milliseconds for a provider's first answer, before its delay has been measured. */
  firstAnswerMs: 1_000,
  /** Milliseconds of the shortest timeout: a busy process may be delayed. */
  answerMsMin: 100,
  /** Timeouts in a row after which a provider gets no more requests for blocks, only probes. */
  unansweredRequestsMax: 4,
  /** Milliseconds without data after which a download ends; the next one resumes it. */
  transferSilenceMs: 30_000,
  /** Bytes fetched ahead of the next missing block; they wait in memory. */
  aheadBytesMax: 16_777_216,
  /**
   * Bytes in flight per provider: eight local blocks fill the default socket buffer of Linux
   * (425,984). With 50 ms delay that is 8 MB per second.
   */
  windowBytesMax: 393_216,
  /** Milliseconds between two checks: for a hash, a delayed answer, or another provider. */
  fileCheckMs: 250,
} as const;

export type FileLimits = LimitsOf<typeof FILE_LIMITS>;
