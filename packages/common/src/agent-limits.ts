/** The limits of members, topics, queries and large messages. They are part of `LIMITS`. */
export const AGENT_LIMITS = {
  // Members

  /** Bytes of a member's name, tags and topics as JSON: they fit into a message when signed. */
  profileBytesMax: 768,
  /** Peers on the member list. Beyond this, a dead one is forgotten, or the new one is refused. */
  memberPeersMax: 4_096,
  /** Burst of changes to the member list from one neighbor: the whole list, twice. */
  memberClaimsMax: 8_192,
  /** Such changes per second after the burst. */
  memberClaimsPerSecondMax: 200,
  /** Burst of a peer's records about itself: changes of tags, and refutations. */
  ownClaimsMax: 20,
  /** Such records per second after the burst; changes in between are sent together. */
  ownClaimsPerSecondMax: 4,
  /** Milliseconds for a member that is called dead to refute that, before any event tells of it. */
  refuteMs: 1_000,
  /** Milliseconds for which a member that is dead or has left stays on the list. */
  formerMemberMs: 3_600_000,
  /** Milliseconds without a new member after which the first member list counts as complete. */
  memberSettleMs: 300,
  /** Milliseconds after which it counts as complete anyway. */
  memberSettleMsMax: 2_000,
  /** Milliseconds for all members to answer when a user asks for round-trip times. */
  roundTripMs: 1_000,
  /** Concurrent probes for that: few, since they would delay each other. */
  roundTripProbesMax: 8,

  // Topics

  /** Messages per second and author on a topic without a limit of its own. */
  topicMessagesPerSecondMax: 1_000,
  /** Milliseconds of a topic's rate that a receiver accepts at once: repair brings bursts. */
  topicBurstMs: 20_000,
  /** Milliseconds for the verdict of a validator; then the message is ignored. */
  validationMs: 5_000,
  /** Messages that wait for a verdict; further ones are refused. */
  validatedMessagesMax: 1_024,
  /** Rejected messages after which their sender is slowed to one message a second. */
  slowingMessagesMax: 5,
  /** Rejected messages after which their sender is disconnected. */
  rejectedMessagesMax: 10,
  /** Milliseconds without a rejected message after which a sender is forgiven. */
  rejectionMs: 60_000,

  // Queries

  /** Milliseconds for which a query waits by default; a user may choose up to the next value. */
  queryMs: 3_000,
  queryMsMax: 300_000,
  /** Burst of queries of one peer. Receivers accept twice as many. */
  queryRequestsMax: 100,
  /** Queries per second after the burst: each costs every member a connection. */
  queryRequestsPerSecondMax: 10,
  /** Bytes of an answer: a screen full of text, several times. */
  answerBytesMax: 16_384,
  /** Answers on their way at once, each over a connection of its own. */
  answerLinksMax: 256,

  // Large messages

  /** Bytes of a large message. Peers hold it in memory. */
  contentBytesMax: 16_777_216,
  /** Bytes of all large messages that a peer holds or is fetching. */
  heldContentBytesMax: 67_108_864,
  /** Large messages that a peer knows of at once; beyond this, it forgets the oldest. */
  largeMessagesMax: 1_024,
  /** Bytes of a block; in Base64 it is a third longer. */
  contentBlockBytes: 32_768,
  /** Requests for blocks that wait for one neighbor: they fill less than half of its queue. */
  blockRequestsMax: 8,
  /** Milliseconds without a block after which a transfer has failed. */
  blockSilenceMs: 5_000,
  /** Bytes per second below which another neighbor is tried: 16 MB must arrive in five minutes. */
  contentBytesPerSecondMin: 65_536,
  /** Milliseconds before a peer asks all neighbors for content; doubled up to the next value. */
  contentPauseMs: 3_000,
  contentPauseMsMax: 30_000,
  /** Milliseconds for which the publisher waits for the recipients by default. */
  deliveryMs: 30_000,
} as const;
