/**
 * The limits that only the service reads.
 * What grows with input is bounded by the memory budget, and needs no limit here.
 * common/src/limits.ts explains the names, and has the limits that several packages read.
 */
import type { Limits, LimitsOf } from '@hearsay/common/limits';

export const SERVICE_LIMITS = {
  // Memory

  /** Bytes for what a peer remembers of processes that have ended, and that no member waits for. */
  endedBytesMax: 8_388_608,

  // Members

  /**
   * Peers on the member list. Beyond this, a dead one is forgotten, or the new one is refused. As
   * many again may stay for some seconds after their end.
   */
  memberPeersMax: 4_096,
  /** Burst of changes to the member list from one neighbor: the whole list, twice. */
  memberClaimsMax: 8_192,
  /** Such changes per second after the burst. */
  memberClaimsPerSecondMax: 200,
  /** Burst of a peer's records about itself: changes of tags, and refutations. */
  ownClaimsMax: 20,
  /** Such records per second after the burst; changes in between are sent together. */
  ownClaimsPerSecondMax: 4,
  /** Milliseconds between two checks whether the clock was set, while members are exchanged. */
  clockCheckMs: 2_000,
  /** A clock that changes by this many milliseconds was set. Smaller errors do no harm. */
  clockStepMs: 30_000,
  /** Milliseconds between two warnings that other members cannot connect to this peer. */
  unreachableWarningMs: 600_000,
  /** Former members that a peer names when the lists differ: those that have ended last. */
  sentFormerMembersMax: 64,
  /** Milliseconds for which a member that is dead or has left stays on the list. */
  formerMemberMs: 3_600_000,
  /**
   * Milliseconds without a new member after which the first member list counts as complete. The
   * first call that needs the list waits for that.
   */
  memberSettleMs: 300,
  /** Milliseconds after which the first member list counts as complete in any case. */
  memberSettleMsMax: 2_000,
  /** Milliseconds for all members to answer when a user asks for round-trip times. */
  roundTripMs: 1_000,
  /** Concurrent probes that measure round trips. They are few, as they would delay each other. */
  roundTripProbesMax: 8,

  // Topics

  /**
   * Steps of pattern matching in one turn, as `patternWeightMax` counts them. They take some 10 ms,
   * and a new topic usually needs about 100.
   */
  matchingStepsMax: 500_000,
  /** Milliseconds for which a Redis client waits for a member whose messages it gets. */
  syncMs: 1_000,
  /** Such round trips with one neighbor that wait for its messages. */
  syncsMax: 1_024,
  /** Bytes of the topics in one frame. */
  topicPageBytes: 8_192,
  /** Bytes of such frames that a neighbor gets before it must ask for more. */
  topicWindowBytes: 131_072,
  /** Milliseconds for which a new member stays off the list while its topics keep arriving. */
  topicListWaitMs: 10_000,
  /** Milliseconds of a topic's rate that a receiver accepts at once: repair brings bursts. */
  topicBurstMs: 20_000,
  /** Milliseconds for the verdict of a validator; then the message is ignored. */
  validationMs: 5_000,
  /** Messages that wait for a verdict; further ones are refused. */
  validatedMessagesMax: 1_024,
  /** Rejected messages after which their sender is slowed to one message a second. */
  rejectionsUntilThrottle: 5,
  /** Rejected messages after which their sender is banned. */
  rejectionsUntilBan: 10,
  /** Milliseconds without a rejected message after which a sender is forgiven. */
  rejectionMs: 60_000,

  // Streams

  /** Messages in a batch. They all reach the listeners in one step. */
  batchMessagesMax: 1_024,
  /** Bytes of a batch of several messages. With its header, it fits into one frame. */
  batchBytesMax: 180_000,
  /** Milliseconds for which a batch stays open while each turn brings more messages. */
  batchMs: 1,
  /** Bytes of a batch in one frame. A larger batch takes several, and other messages can pass. */
  framePartBytesMax: 65_536,
  /** The same on a fast link, where a frame costs more time than its bytes do. */
  fastPartBytesMax: 184_320,
  /** Milliseconds for which data may queue on a narrow link: a TLS probe still ends in time. */
  linkDelayMs: 250,
  /** Bytes and messages that a subscriber may lack before the publisher waits. */
  sendBufferBytes: 2_097_152,
  sendBufferMessages: 8_192,
  /** Bytes of the latest messages that a subscriber in a mesh retains besides their author. */
  spareBytesMax: 4_194_304,
  /** Bytes of `--retention-size` above which it also leaves room for the messages on their way. */
  largeRetentionBytes: 33_554_432,
  /** Milliseconds of silence after which a peer goes on without a neighbor's answer. */
  stallMs: 2_000,
  /** Milliseconds between the notes to a neighbor that takes a stream from another peer. */
  noteIntervalMs: 1_000,
  /** Neighbors that get a copy of the messages that another member lacks. */
  keepersMax: 2,
  /** Milliseconds until a peer in a mesh acknowledges messages, and between the author's checks. */
  keepCheckMs: 200,
  /** Milliseconds for which an author leaves nothing out after a neighbor has asked for all. */
  wholeBatchesMs: 2_000,
  /** Milliseconds for a source to catch up with another neighbor; doubled up to the next value. */
  sourceTimeoutMs: 500,
  sourceTimeoutMsMax: 8_000,
  /**
   * Milliseconds for which the gap of an author that has ended waits for a silent member, which may
   * hold the messages. This outlasts a false death and the new connection after it.
   */
  holderWaitMs: 20_000,
  /**
   * Outside of a mesh, a peer that has joined after some messages searches for them until they are
   * this many milliseconds old. The author's later messages wait meanwhile.
   */
  relayWaitMs: 60_000,
  /** Milliseconds for repair to bring a numbered line that a classic program has not forwarded. */
  missingLineMs: 35_000,
  /** Milliseconds for which a text is still flooded if a classic program appears after it. */
  lateFloodMs: 2_000,
  /** Numbered lines of one stream that wait for an earlier one: as many as repair can bring. */
  earlyMessagesMax: 4_096,
  /** Streams whose positions a peer remembers. Beyond this, it forgets the one idle longest. */
  streamsMax: 16_384,
  /** Forgotten streams of which a peer still keeps the position, in case that they go on. */
  forgottenStreamsMax: 4_096,
  /** Streams that a peer names to a new neighbor at once. The others since its start follow. */
  announcedStreamsMax: 1_024,
  /** Spans in which a peer sums up the evicted messages of a stream, to count a newcomer's gap. */
  pastSpansMax: 32,
  /** Streams without retained messages that keep these spans, which take up to 20 kB for each. */
  detailedStreamsMax: 64,
  /** Lost neighbors whose acknowledgements a peer keeps, in case that it closes in a partition. */
  absentHoldersMax: 16,
  /** Burst of new streams and of requests from one neighbor: twice those of a new connection. */
  streamRequestsMax: 4_096,
  /** Such requests per second after the burst. */
  streamRequestsPerSecondMax: 200,
  /** Topics of one stream that are counted separately. Gaps on further ones are not exact. */
  countedTopicsMax: 1_200,
  /** Topics that a `pass` counts at once. More would outweigh the data, and wait for the tick. */
  passedTopicsMax: 32,
  /** Bytes per second from which a source counts as working. 16 MiB then take five minutes. */
  sourceBytesPerSecondMin: 65_536,

  // Readers

  /** Bytes that may wait for one reader before the publishers of its topics wait. */
  readerBytesMax: 8_388_608,
  /** Bytes of one peer's calls that may wait for such a reader. Further calls are refused. */
  waitingBytesMax: 25_165_824,
  /** Milliseconds without progress after which no publisher waits for a reader or a neighbor. */
  stuckMs: 10_000,
  /** Reports on slow readers that a peer takes from one neighbor in a second. */
  slowReportsPerSecondMax: 2_000,

  // Shared maps

  /** Bytes of a key, as JSON writes it. */
  mapKeyBytesMax: 512,
  /** Bytes of a value: its Base64 fits into one frame behind `framePartBytesMax` other bytes. */
  mapValueBytesMax: 65_536,
  /** Levels of nesting in a value. Thousands would overflow the stack of `JSON.stringify`. */
  mapValueLevelsMax: 64,
  /** Entries of all maps together. */
  mapEntriesMax: 250_000,
  /** Bytes of their lines. */
  mapBytesMax: 67_108_864,
  /**
   * Members that write at once or during a partition can exceed those two limits. Confirmed entries
   * are removed only beyond this many times the limits, so that memory stays bounded.
   */
  mapOverfillMax: 4,
  /** Milliseconds without progress after which a call gives up waiting for the maps. */
  mapReadyMs: 30_000,
  /** Milliseconds for which new peers wait for a silent contact, whose machine may be off. */
  silentContactMs: 20_000,
  /** Milliseconds for which they wait for a lost source, or if no contact admits them. */
  lostSourceMs: 300_000,
  /** Milliseconds after which a peer logs why it cannot catch up. A usual start is much quicker. */
  unreadyWarningMs: 10_000,
  /** Tombstones of lasting entries, and again of ephemeral ones. The oldest is forgotten first. */
  mapTombstonesMax: 10_000,
  /** Writers whose last numbers are remembered although none of their writes is left. */
  mapIdleWritersMax: 10_000,

  // Queries

  /** Milliseconds for which a query waits by default; a user may choose up to the next value. */
  queryMs: 3_000,
  queryMsMax: 300_000,
  /** Burst of queries of one peer. Receivers accept twice as many. */
  queryRequestsMax: 100,
  /** Queries per second after the burst: each costs every member a connection. */
  queryRequestsPerSecondMax: 10,
  /** Bytes of the answer to a query, and of a request or an answer that travels in one piece. */
  answerBytesMax: 16_384,
  /** Bytes of a request or its answer. */
  requestBytesMax: 4_194_304,
  /** Bytes of one part of these. A part fits into a frame, even in Base64. */
  requestPartBytes: 122_880,
  /** Peers that are dialed at once to send them answers. */
  answerConnectionsMax: 256,
  /** Milliseconds until a request or an answer also takes a detour: TCP has resent it by then. */
  detourMs: 250,
  /** Remembered groups of 30 request numbers, so that no copy runs. Older ones are refused. */
  seenRequestsMax: 32_768,
  /** Milliseconds after a write of requests for which further ones may wait, to share the next. */
  requestHoldMs: 1,
  /** Unconfirmed bytes of requests and answers on a connection, beside the streams' window. */
  directWindowBytes: 262_144,
  /** Consecutive messages that one receipt confirms. The author looks up each of them. */
  receiptMessagesMax: 1_024,
  /** Milliseconds for which the publisher waits for the recipients by default. */
  deliveryMs: 30_000,
} as const;

export type ServiceLimits = Limits & LimitsOf<typeof SERVICE_LIMITS>;
