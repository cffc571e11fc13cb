/**
 * Every limit of a node. The name contains the unit, and the comment gives the reason for the
 * value. Tests use smaller values; users never need to change them.
 *
 * What grows with input in the service is bounded by its memory budget, and needs no limit here.
 *
 * Plan files of the simulator can set each limit by its name, so a name never changes. Some names
 * are therefore older than the terms in their comments. Here and in the log, a *link* is a
 * connection, a *visitor* an unidentified connection, a *maker* an author, a *stranger* an unlisted
 * peer, an *errand* a message to a classic peer, a *quick look* a fast probe, and a *sweep* a
 * seed's probe without a report. *Shut out* means banned.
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
  /** Bytes of a peer list from a seed: `namedPeersMax` IPv6 addresses and the receiver's own. */
  listBytesMax: 50_000,
  /** Bytes of a peer list for a classic peer, which reads 10,240 bytes once. */
  classicListBytesMax: 10_240,
  /**
   * Milliseconds of silence after which a valid text without a line end counts as a message: `…:50`
   * may be the beginning of `…:5001`. This is several times the delay of a LAN, and too short for a
   * classic program to notice.
   */
  stillnessMs: 150,
  /** Milliseconds of silence after which an invalid text without a line end is dropped. */
  unfinishedMs: 5_000,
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
  wantedRecordsMax: 10_000,
  /** Such records per second after the burst: 25 kB, less than 3 GB per day. */
  wantedRecordsPerSecondMax: 100,
  /**
   * `registered` records per address and second, after a burst of `linksPerPeerMax`. The status
   * record counts all registrations.
   */
  registeredRecordsPerSecondMax: 1,

  // Log file and screen

  /**
   * Bytes queued for the log file, and the same for the screen (`peer | less`): a hundred thousand
   * lines, more than any normal burst. Further lines are omitted and counted.
   */
  outputQueueBytesMax: 16_777_216,
  /** Milliseconds for which log lines are batched: not noticeable with `tail -f`. */
  gatheredLinesMs: 50,
  /** Milliseconds to write the last lines before the process ends. A pager may never read them. */
  lastLinesMs: 2_000,

  // Connections

  /** Connections of a seed: the registrations of all listed peers, and unidentified clients. */
  seedLinksMax: 104_096,
  /** Connections of a seed that do not belong to a listed peer. */
  seedVisitorLinksMax: 4_096,
  /** Connections of a peer: neighbors, seeds, and a class of clients that connect at once. */
  peerLinksMax: 1_024,
  /**
   * Bytes queued for one slow connection, not counting the message that filled its socket. Further
   * messages are dropped, and counted as `lost` in the status record. An unidentified connection
   * has no queue.
   */
  linkQueueBytesMax: 1_048_576,
  /** Bytes above which forwarded messages are dropped; the rest is for the node's own messages. */
  linkQueueRelayedBytesMax: 786_432,
  /** Bytes queued for all connections: sixty full queues. */
  nodeQueueBytesMax: 67_108_864,
  /** Bytes in all queues above which forwarded messages are dropped. */
  nodeQueueRelayedBytesMax: 50_331_648,
  /** Milliseconds until a client must send its first bytes; a user of `nc` has to type them. */
  firstWordMs: 60_000,
  /** Milliseconds for which a new silent connection is not evicted. */
  wordlessSparedMs: 1_000,
  /** Milliseconds of silence after which an unidentified connection is closed. */
  visitorSilenceMs: 300_000,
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
  slowHandshakesMax: 1,
  /** Milliseconds for the other side to read the last bytes and close a connection. */
  lingerMs: 2_000,
  /**
   * Closed connections that still wait for the other side. Beyond this, the oldest is destroyed.
   */
  lingeringLinksMax: 1_024,
  /** Bytes up to which a chunk is handled at once, ahead of the connections that send a lot. */
  briefBytesMax: 4_096,
  /** Bytes of a larger chunk that are handled in one turn; a classic list fits. */
  sliceBytesMax: 16_384,
  /**
   * Milliseconds for which a node reads small chunks, and then as long large ones, before it checks
   * its timers. This is far less than any timeout, and enough for all honest neighbors.
   */
  turnMs: 50,

  // Seeds

  /** Peers on a seed's list, about a kilobyte each, and on a peer's merged list. */
  peersMax: 100_000,
  /** Peers in one list message. If more are listed, each peer gets a sample. */
  namedPeersMax: 1_000,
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
  linksPerPeerMax: 2,
  /**
   * Burst of lists per connection. A peer without enough neighbors asks after 250 ms, 500 ms, 1 s,
   * then every 1.5 s (minus up to 20 percent), and starts again when it loses neighbors.
   */
  listsAtOnceMax: 10,
  /** Lists per connection and second after the burst. Further requests are dropped. */
  listsPerSecondMax: 4,
  /**
   * Milliseconds for a seed's probe to connect, and as long again for the answer. A listed peer has
   * `dialMs` to accept the connection.
   */
  probeMs: 700,
  /**
   * Milliseconds for the answer of a listed peer that has not been reported, so that one packet may
   * be lost. This is less than the two seconds within which a new report must be decided.
   */
  sweepAnswerMs: 1_500,
  /**
   * Milliseconds for a reported classic peer. Many of these programs get slower with each
   * connection and take seconds. A dead one refuses the connection at once.
   */
  slowAnswerMs: 5_000,
  /** Concurrent probes; further ones are queued. */
  probesMax: 256,
  /** Concurrent probes that are reserved for new peers, newest first. */
  newcomerProbesMax: 64,
  /** Milliseconds before retrying a probe that failed because the seed had no resources. */
  probeAgainMs: 1_000,
  /** Milliseconds for a new peer to start listening and answer the dial-back. */
  dialBackMs: 20_000,
  /** Milliseconds before the dial-back is repeated; doubled each time up to the next value. */
  dialBackPauseMs: 250,
  dialBackPauseMsMax: 4_000,
  /** Consecutive probes that a listed, unreported peer may miss before it is removed. */
  sweepStrikesMax: 3,
  /** Milliseconds after an answered probe in which further reports do not start a new probe. */
  refutedMs: 500,
  /** Removed peers that a seed remembers, to recognize late reports on them. */
  removedPeersMax: 4_096,
  /** Reports on one peer that wait for the same probe. */
  accusationsMax: 64,
  /**
   * Milliseconds after a report without a port during which further ones for that IP are refused.
   * All peers at the IP have just been probed.
   */
  inquiryRestMs: 2_000,
  /**
   * Milliseconds after a removal during which a report without a port may still mean that peer. In
   * the assignment, all neighbors find a death within four intervals of 13 s.
   */
  lateReportMs: 52_000,
  /** Milliseconds for another seed to identify itself by an answer. */
  seedAnswerMs: 1_500,
  /** Reports queued for another seed until it is connected and its kind is known. */
  forwardsMax: 256,

  // Seeds: majority decisions and the data file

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
  /** Milliseconds between two attempts to write a data file after an error. */
  saveAgainMs: 1_000,
  /** Characters of changes that wait for such an attempt. More need a rewrite of the whole file. */
  unsavedCharactersMax: 16_777_216,
  /**
   * Milliseconds after which an untouched lock of a data file is taken over, if the system cannot
   * tell whether its holder runs. Some file systems keep times in steps of two seconds.
   */
  lockSilenceMs: 3_000,
  /** Bytes of a data file: twice the certificates of `peersMax` peers among twenty seeds. */
  dataFileBytesMax: 524_288_000,

  // Peers: seeds and registration

  /**
   * Milliseconds before a lost seed is dialed again, varied by 20 percent. The pause is doubled
   * each time up to the next value, and is reset when another seed answers.
   */
  seedPauseMs: 1_000,
  seedPauseMsMax: 30_000,
  /**
   * Milliseconds of the longest pause if the seed is too busy for a TLS handshake. It is shorter,
   * so that the lists are complete soon after the overload.
   */
  busySeedPauseMsMax: 8_000,
  /** Milliseconds for a seed to answer a registration or a list request. */
  registerAnswerMs: 3_000,
  /**
   * Milliseconds for the rest of a classic seed's list. Its pieces follow closely, but one that
   * starts inside an address is only read after `unfinishedMs`.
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
  /** Milliseconds between two messages to a classic seed, which would read them as one. */
  classicSpacingMs: 200,
  /**
   * Milliseconds before the first refresh with too few neighbors; doubled each time up to
   * `refreshFewMs`, which is also the first backoff of a full candidate.
   */
  refreshFirstMs: 250,
  refreshFewMs: 1_500,
  /** Liveness intervals between refreshes with enough neighbors. */
  refreshIntervals: 5,
  /** Liveness intervals between lookups of a name in `--connect`: 3 s with `--profile lan`. */
  lookupIntervals: 3,
  /** Milliseconds between these lookups at most, while the peer needs other peers. */
  lookupNeededMs: 5_000,
  /** Dead-peer reports that are kept while no seed can be reached. */
  reportsPendingMax: 64,
  /** Seeds in a config file. */
  seedsMax: 1_000,
  /** Bytes of a config file with `seedsMax` lines and comments, and of a key or certificate. */
  configBytesMax: 262_144,

  // Peers: full mesh and keys

  /** Peers in one list message of a neighbor: as many IPv6 addresses as fit. */
  listedPeersPerLineMax: 20,
  /** Milliseconds for which a peer named only by a neighbor is dialed, unless it is named again. */
  namedPeerMs: 60_000,

  // Peers: neighbors

  /** Milliseconds to send the last messages when a peer leaves. */
  leaveMs: 500,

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
  candidateRestMs: 5_000,
  candidateRestMsMax: 30_000,
  /**
   * Milliseconds of the longest backoff for a neighbor that was lost before it had answered a
   * liveness request and stayed connected for an interval. Such a neighbor only blocks a place.
   */
  unprovenRestMsMax: 300_000,
  /**
   * Consecutive connections to a neighbor that may break within an interval before it is removed.
   */
  brokenLinksMax: 3,
  /**
   * Milliseconds between two probes of a neighbor whose connection has closed, with `--detect
   * fast`. Three refusals then rule out a brief failure, and all seeds know of a death within a
   * second.
   */
  quickLookPauseMs: 100,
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
  quickLooksMax: 64,
  /**
   * Fast probes per second after the burst, so that short-lived peers cannot flood the log. Further
   * deaths are found by the regular liveness requests.
   */
  quickLooksPerSecondMax: 4,
  /** Candidates with a backoff that are remembered. */
  candidatesRestingMax: 4_096,
  /** Milliseconds for which lost neighbors are retried, one per interval. This heals partitions. */
  lostNeighborMs: 3_600_000,
  /** Lost neighbors that are remembered in order to be retried. */
  lostNeighborsMax: 64,
  /** Messages queued for one classic neighbor; each needs its own connection. */
  errandsPerNeighborMax: 64,
  /** Forwarded messages in that queue. The rest of it is for the peer's own messages. */
  errandsRelayedPerNeighborMax: 48,
  /** Concurrent connections to one classic neighbor, which starts a thread for each. */
  errandsAtOnceMax: 4,

  // Peers: gossip

  /**
   * Milliseconds between the first neighbor and the first message, while other neighbors connect. A
   * peer sends sooner if it has dialed all its neighbors, and all are Hearsay peers that have
   * answered. That shortcut is not used with UDP, in a mesh or in the simulator.
   */
  gossipSettleMs: 200,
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
  strangerMessagesMax: 500,
  /** Such messages per second after the burst: a classic network of 250 peers. */
  strangerMessagesPerSecondMax: 50,
  /** Burst of new messages from one neighbor: a network of thousands after a pause. */
  neighborMessagesMax: 5_000,
  /** Such messages per second after the burst: about what the message list is sized for. */
  neighborMessagesPerSecondMax: 1_000,
  /** Burst of messages that a neighbor has created itself. Further ones count as forwarded. */
  ownMessagesMax: 200,
  /** Such messages per second after the burst: twenty times `--timing quick`. */
  ownMessagesPerSecondMax: 20,
  /**
   * Burst of new messages from one neighbor with `--transport udp`, where users type the messages.
   */
  typedMessagesMax: 1_000,
  /** Such messages per second after the burst: hundreds of users. */
  typedMessagesPerSecondMax: 100,
  /**
   * Pairs of author and neighbor for which a peer keeps a rate limit with `--transport udp`. Each
   * pair has the limit of `ownMessagesMax` and `ownMessagesPerSecondMax`.
   */
  countedMakersMax: 4_096,
  /** Current and past neighbors for which a peer keeps a rate limit: far more than is normal. */
  countedNeighborsMax: 1_024,
  /**
   * Invalid or excess messages before their sender is banned. A user may paste a page by mistake.
   */
  offencesMax: 200,
  /** Such offences that are forgiven per second. */
  offencesPerSecondMax: 1,
  /** Milliseconds of a ban; doubled each time up to the next value. */
  shutOutMs: 60_000,
  shutOutMsMax: 3_600_000,
  /** Hashes in the message list: 1,000 per second for the window and the clock skew. */
  digestsMax: 1_048_576,
  /** Messages stored with text and connections, about 2 MB. Neighbors can request them. */
  recentMessagesMax: 4_096,
  /**
   * Texts of the newest messages, sometimes twice as many, to recognize copies without hashing.
   * Copies arrive soon, and few texts stay in the CPU cache.
   */
  recentTextsMin: 1_024,
  /** Messages that wait for one neighbor with diffusion; further ones are sent at once. */
  diffusedMessagesMax: 1_024,
  /** Milliseconds for which acknowledgements to a neighbor are batched. */
  acknowledgeMs: 50,
  /**
   * Milliseconds before an unacknowledged datagram is sent again: more than a round trip around the
   * world plus `acknowledgeMs`. Each further pause is 25 percent longer.
   */
  resendMs: 300,
  /**
   * Milliseconds after which retransmission ends; repair delivers the rest. With 33 percent loss,
   * that is one message in a hundred thousand.
   */
  resendForMs: 10_000,
  /** Burst of indirect probes for neighbors that cannot reach a peer themselves. */
  inquiriesMax: 64,
  /** Indirect probes per second after the burst; each needs a connection. */
  inquiriesPerSecondMax: 2,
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
  /**
   * Milliseconds: maximum age of repaired messages. Half of the message window, so that they are
   * still accepted on arrival.
   */
  repairWindowMs: 300_000,
  /** Milliseconds before a message counts as missing: it may still be on its way. */
  repairSettleMs: 5_000,
  /** Milliseconds between two comparisons, with one neighbor after the other. */
  repairIntervalMs: 30_000,
  /** Message IDs in one repair message, as many as fit. */
  namedMessagesMax: 50,
  /** Burst of messages sent to one neighbor for repair: twice all that are stored. */
  handedMessagesMax: 8_192,
  /** Such messages per second after the burst: a tenth of `neighborMessagesPerSecondMax`. */
  handedMessagesPerSecondMax: 100,
  /** Burst of comparisons that are answered; each reads all stored messages. */
  comparisonRequestsMax: 200,
  /** Comparisons per second after the burst: far more than repair after a partition needs. */
  comparisonRequestsPerSecondMax: 10,
  /**
   * Comparisons that a new peer has forwarded and remembers, two per neighbor. The same number is
   * accepted as a burst from one neighbor, then one per `repairSettleMs`.
   */
  passedRequestsMax: 128,

  // Peers: data for the next run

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
  memoryFileBytesMax: 69_206_016,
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
  /** Bytes for what a peer remembers of processes that have ended, and that no member waits for. */
  endedBytesMax: 8_388_608,

  // Members

  /** Bytes of the name, tags and topics in a member's record, so that it fits into a message. */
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
  /** Milliseconds between two checks whether the clock was set, while members are exchanged. */
  clockCheckMs: 2_000,
  /** A clock that changes by this many milliseconds was set. Smaller errors do no harm. */
  clockStepMs: 30_000,
  /** Milliseconds between two warnings that other members cannot connect to this peer. */
  unreachableWarningMs: 600_000,
  /**
   * Liveness intervals between two probes of members that answer as neighbors. Such a probe can
   * only find a firewall, and measure the round-trip time.
   */
  neighborProbeIntervals: 1,
  /** Liveness intervals between two requests that check the next idle link of a resting mesh. */
  idleLinkIntervals: 2,
  /**
   * Burst of new neighbors that a member of a resting mesh asks for their lists. They all know the
   * same members, so one more request follows in place of the others.
   */
  meshListsMax: 3,
  /** Former members that a peer names when the lists differ: those that have ended last. */
  toldFormerMembersMax: 64,
  /** Liveness intervals between two dials of a `lan` mesh to any of its members that have ended. */
  endedMemberIntervals: 10,
  /** Strikes after which a peer tells the other members that its neighbor is a suspect. */
  suspectStrikes: 1,
  /** Milliseconds for a member to refute a claim of its death, before users see it as dead. */
  refuteMs: 1_000,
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

  /** Topics and patterns to which one peer can subscribe. */
  topicsMax: 100_000,
  /**
   * The weights of its patterns together. Each new topic may have to be matched with all patterns,
   * which takes up to their weight in steps for each byte of its name. Most patterns weigh 1.
   */
  patternWeightMax: 20_000,
  /** Such steps in one turn. They take some 10 ms, and a new topic usually needs about 100. */
  matchingStepsMax: 500_000,
  /** Bytes of a topic's name, and of a pattern. */
  topicBytesMax: 4_096,
  patternBytesMax: 1_024,
  /** Milliseconds for which a Redis client waits for a member whose messages it gets. */
  syncMs: 1_000,
  /** Such round trips with one neighbor that wait for its messages. */
  syncsMax: 1_024,
  /** Bytes of the list that a node of 0.1.2 reads at once. It fits into a connection's queue. */
  topicListBytesMax: 400_000,
  /** Bytes of the topics in one frame. */
  topicPageBytes: 8_192,
  /** Bytes of such frames that a neighbor gets before it must ask for more. */
  topicWindowBytes: 131_072,
  /** Milliseconds for which a new member stays off the list while its topics keep arriving. */
  topicListWaitMs: 10_000,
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
  /** Rejected messages after which their sender is banned. */
  rejectedMessagesMax: 10,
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
  /** Bytes of any binary frame: the totals of `countedTopicsMax` long topics fit. */
  frameBytesMax: 196_608,
  /**
   * Unacknowledged bytes on a connection. With one more frame they fit into the connection's queue,
   * and at a round trip of 40 ms they allow 12 MB per second.
   */
  streamWindowBytes: 524_288,
  /** Milliseconds for which data may queue on a narrow link: a TLS probe still ends in time. */
  linkDelayMs: 250,
  /** Bytes that all neighbors may have to read before a publisher waits. */
  sendBufferBytes: 2_097_152,
  /** Bytes of the latest messages that a subscriber in a mesh retains besides their author. */
  spareBytesMax: 4_194_304,
  /** Bytes of `--retention-size` above which it also leaves room for the messages on their way. */
  roomyRetentionBytes: 33_554_432,
  /** Milliseconds without progress after which a publisher no longer waits for a neighbor. */
  stallMs: 2_000,
  /** Milliseconds for which one slow neighbor may hold up a publisher and its other neighbors. */
  holdMs: 500,
  /** Milliseconds between the notes to a neighbor that takes a stream from another peer. */
  noteIntervalMs: 1_000,
  /** Neighbors that get a copy of the messages that another member lacks. */
  keepersMax: 2,
  /** Milliseconds until a peer in a mesh acknowledges messages, and between the author's checks. */
  keepCheckMs: 200,
  /** Milliseconds for which an author leaves nothing out after a neighbor has asked for all. */
  wholeBatchesMs: 2_000,
  /** Milliseconds for a source to catch up with another neighbor; doubled up to the next value. */
  sourcePatienceMs: 500,
  sourcePatienceMsMax: 8_000,
  /**
   * Milliseconds for which the gap of an author that has ended waits for a silent member, which may
   * hold the messages. This outlasts a false death and the new connection after it.
   */
  holderWaitMs: 20_000,
  /** Milliseconds for repair to bring a numbered line that an older version has not forwarded. */
  holeMs: 35_000,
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
  /** Milliseconds for which a message is still flooded to an old node that has just appeared. */
  lateFloodMs: 2_000,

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
  /** Bytes of an answer or a request: a screen full of text, several times. */
  answerBytesMax: 16_384,
  /** Peers that are dialed at once to send them answers. */
  answerLinksMax: 256,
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

  // Large messages

  /** Bytes of a large message. Peers hold it in memory. */
  contentBytesMax: 16_777_216,
  /** Bytes of all large messages that a peer holds or is fetching for nodes before 0.1.2. */
  heldContentBytesMax: 67_108_864,
  /** Large messages that a peer knows of at once; beyond this, it forgets the oldest. */
  largeMessagesMax: 1_024,
  /** Bytes of a block; in Base64 it is a third longer. */
  contentBlockBytes: 32_768,
  /** Requests for blocks that wait for one neighbor: they fill less than half of its queue. */
  blockRequestsMax: 8,
  /** Milliseconds without a block after which a transfer has failed. */
  blockSilenceMs: 5_000,
  /**
   * Bytes per second below which a transfer fails, if another neighbor has the content. At this
   * rate, 16 MiB arrive within five minutes.
   */
  contentBytesPerSecondMin: 65_536,
  /** Milliseconds before a peer asks all neighbors for content; doubled up to the next value. */
  contentPauseMs: 3_000,
  contentPauseMsMax: 30_000,
  /** Milliseconds for which the publisher waits for the recipients by default. */
  deliveryMs: 30_000,

  // Serving files

  /**
   * Bytes of the longest file that is sent whole: 64,000 as base64, and a datagram holds 65,507.
   */
  wholeFileBytesMax: 48_000,
  /**
   * Bytes of an answer to an unverified address: fits every network path (RFC 9000, 14), and is too
   * short to amplify an attack.
   */
  unprovenReplyBytesMax: 1_200,
  /**
   * Burst of such answers per IP: enough for a classic program to fetch a folder of notes. Each may
   * be thirty times as long as its request.
   */
  unprovenShortRepliesMax: 100,
  /** Such answers per second after the burst: 60 kB. */
  unprovenShortRepliesPerSecondMax: 50,
  /** Milliseconds between two longer answers to one IP that has shown no token. */
  unprovenPauseMs: 1_000,
  /** Longer answers per second to all unverified addresses: a class that starts at once. */
  unprovenRepliesPerSecondMax: 64,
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

  /** Known file peers: as many as fit into a peer list of `unprovenReplyBytesMax`. */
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

export type Limits = { readonly [K in keyof typeof LIMITS]: number };
