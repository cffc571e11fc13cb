/**
 * Messages reach all peers (A8), whether peers generate them, users type them or guests send them.
 */

import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { formatSeconds } from '@hearsay/common/number-format';
import { pluralize } from '@hearsay/common/pluralize';
import { formatNames } from '@hearsay/grader/history/excerpts';
import type { NodeName } from '@hearsay/grader/history/run-event';
import type { CheckResult } from '@hearsay/grader/run/verdict';
import type { Check } from '../check.js';
import { allMustPass, failed, passed, unsure } from '../check-helpers.js';
import { eventualCheck } from '../check-kinds.js';
import { hangingStart, missingGossip } from '../inactivity.js';
import { receiptLogsOf } from '../projections/logged-receipts.js';
import {
  deliveryOf,
  type MessageDelivery,
  messagesIndistinct,
} from '../projections/message-delivery.js';
import type { MessageTrace } from '../projections/message-traces.js';
import { componentsOf, overlayGraphOf } from '../projections/overlay-graph.js';
import type { Run } from '../run.js';
import { mostlyUnread, notObservable, unlessUnread } from '../unseen.js';
import { generatedMessages } from './gossip-generation.js';

/** The time for a message to cross the network; some programs poll once a second. */
const deliveryMsMax = 3_000;
/** The time for a new peer to find its neighbors. */
const joinMsMax = 5_000;
/** Liveness intervals after the strikes until a lost neighbor has been replaced. */
const repairIntervals = 2;

/** The result if deliveries cannot be observed. */
function deliveryUnobservable(run: Run): CheckResult | undefined {
  return run.showsSenders
    ? messagesIndistinct(run)
    : (notObservable(run, 'received', false) ?? notObservable(run, 'made', false));
}

const gossipReachesEveryone = eventualCheck({
  rules: ['A8'],
  expected: 'Gossip reaches all peers: each message of each peer arrives at all other live peers.',
  takes: {
    about: 'the peers whose messages must arrive, and that must get those of others (default: all)',
    count: 'the number of messages of each peer that must have arrived everywhere (default: 1)',
  },
  needs: deliveryUnobservable,
  judge(run) {
    // A peer that hangs while it joins costs the points of the overlay. The others show the gossip.
    const peers = run.live('peer').filter((peer) => run.about || !hangingStart(run, peer));
    const allPeers = run.peers.filter((peer) => run.availability.wasStarted(peer));
    const deliveries = run.traces.all
      .filter(
        ({ first }) => first.atMs >= run.sinceMs && !run.floods.overlap(first.atMs, first.atMs),
      )
      .map((trace) => deliveryOf(run, trace, allPeers))
      .filter(({ authors }) => authors.some((author) => run.peers.includes(author)));
    const graph = overlayGraphOf(run);
    const results = peers.map((peer) => {
      if (!allPeers.some((other) => other !== peer && graph.has(other)))
        return unsure(`${peer} is the only live peer`);
      // This costs other points.
      if (!run.availability.hasListened(peer)) return unsure(`${peer} never listened`);
      const failure = judgeMissing(run, peer, deliveries);
      return failure ?? judgeArrivals(run, peer, deliveries);
    });
    const result = allMustPass(results, 'no peer runs');
    if (result.verdict !== 'fail') return result;
    const missing = missingGossip(run);
    if (missing !== undefined) return missing;
    // That peers have no way to each other costs other points.
    const groups = componentsOf(graph).length;
    return groups > 1
      ? unsure(`the peers form ${groups} separate groups, so ${result.saw}`, ...result.evidence)
      : result;
  },
});

/** Fails if a message from or to a peer is missing and no disturbance explains it. */
function judgeMissing(
  run: Run,
  peer: NodeName,
  deliveries: readonly MessageDelivery[],
): CheckResult | undefined {
  for (const { trace, authors, missingReceivers } of deliveries) {
    const madeMs = trace.first.atMs;
    if (madeMs + deliveryMsMax > run.nowMs) break;
    const missing = authors.includes(peer)
      ? missingReceivers
      : missingReceivers.filter((one) => one === peer);
    const settled = missing.filter((one) =>
      [one, ...authors].every((node) => run.wasUp(node, madeMs - joinMsMax, madeMs)),
    );
    const repairMs = (run.timing.strikes + repairIntervals) * run.timing.livenessMs;
    const [fromMs, toMs] = [madeMs - repairMs, madeMs + deliveryMsMax];
    // When peers exit or return, the others may have no path for some time.
    const isCalm =
      !run.peers
        .flatMap((one) => run.availability.downtimesIn(one, fromMs, toMs))
        .some(
          (down) => down.event.kind !== 'started' && (down.fromMs >= fromMs || down.toMs <= toMs),
        ) && !run.cuts.affectedGossip(undefined, fromMs, toMs);
    if (settled.length === 0 || !isCalm) continue;
    const what = `a message that ${formatNames(authors)} made at ${formatSeconds(madeMs)}`;
    return failed(`${what} did not reach ${formatNames(settled)}`, trace.first);
  }
  return undefined;
}

/**
 * Whether enough messages of a peer have reached all others, and one of the others has reached it.
 */
function judgeArrivals(
  run: Run,
  peer: NodeName,
  deliveries: readonly MessageDelivery[],
): CheckResult {
  const { count = 1, sinceMs } = run;
  const own = deliveries.filter(({ authors }) => authors.includes(peer));
  const due = own.filter(({ expectedReceivers }) => expectedReceivers.length > 0);
  const complete = own.filter(({ isEverywhere }) => isEverywhere);
  const saw = `${pluralize(complete.length, 'message')} of ${peer} reached all other live peers`;
  const events = complete.map(({ trace }) => trace.first);
  const { gossipCount } = run.timing;
  const isDone = gossipCount > 0 && generatedMessages(run, peer).length >= gossipCount;
  const areAllThere = complete.length > 0 && due.every(({ isEverywhere }) => isEverywhere);
  if (complete.length >= count || (isDone && areAllThere)) {
    const others = deliveries.filter(({ authors }) => !authors.includes(peer));
    const isReached = others.some(({ receivers }) => receivers.includes(peer));
    const absent = others.filter(({ trace }) => run.wasUp(peer, trace.first.atMs));
    if (isReached || absent.length === 0) return passed(saw, ...events);
    const isCertain = absent.some(({ missingReceivers }) => missingReceivers.includes(peer));
    const unreached = `${saw}, but no message of another peer was seen to reach ${peer}`;
    return (isCertain ? failed : unsure)(unreached, ...events);
  }
  if (isDone && own.length === 0) {
    return unsure(`${peer} had made all its messages before ${formatSeconds(sinceMs)}`);
  }
  // That a peer generates no message, while others do, costs other points.
  if (own.length === 0 && deliveries.length > 0) return unsure(`${peer} has sent no new message`);
  const hindered = own.find((one) => !one.isEverywhere && one.excused.length > 0);
  if (hindered !== undefined && due.every(({ missingReceivers }) => missingReceivers.length === 0))
    return judgeDelivery(`a message of ${peer}`, hindered);
  if (own.some(({ unclearReceivers }) => unclearReceivers.length > 0))
    return unsure(`the grader could not read all messages: ${saw}`, ...events);
  return unlessUnread(run.unreadTo('peer'), `${saw}, not ${count}`, ...events);
}

const textReachesEveryone = eventualCheck({
  rules: ['A8'],
  expected: 'A line that is typed at one peer reaches all others.',
  takes: { about: 'the peers that must get it (default: all)', text: 'the typed line' },
  needs: deliveryUnobservable,
  judge(run) {
    const { text } = run;
    if (text === undefined) return unsure('the scenario does not say which text');
    const peers = run.live('peer');
    // Events have the text with escaped control characters.
    const searchText = escapeControlCharacters(text);
    const found = run.traces.all.filter(({ first, copies }) =>
      [first, ...copies].some((event) => 'text' in event && event.text.includes(searchText)),
    );
    const unread = run.unread.between(run.peers, run.allPeers);
    const mayHaveIt = unread.filter((one) => one.text.includes(searchText));
    if (found.length === 0 && mayHaveIt.length > 0)
      return unsure(`"${text}" was only in messages that the grader cannot read`, ...mayHaveIt);
    if (found.length === 0) return failed(`no message has the text "${text}"`);
    const results = found.map((trace) => judgeDelivery(`"${text}"`, deliveryOf(run, trace, peers)));
    return allMustPass(results, 'no peer runs');
  },
});

/** @param what the message, as the subject of a sentence. */
function judgeDelivery(what: string, delivery: MessageDelivery): CheckResult {
  const { trace, missingReceivers, receivers, excused } = delivery;
  const { first } = trace;
  if (missingReceivers.length > 0)
    return failed(`${what} did not reach ${formatNames(missingReceivers)}`, first);
  if (delivery.unclearReceivers.length > 0) {
    const names = formatNames(delivery.unclearReceivers);
    return unsure(`${what} may have reached ${names} in a message that cannot be read`, first);
  }
  if (delivery.isEverywhere) return passed(`${what} reached ${formatNames(receivers)}`, first);
  if (excused.length === 0) return unsure(`no other peer could receive ${what}`, first);
  const reached =
    receivers.length > 0 ? `reached ${formatNames(receivers)}, but not` : 'did not reach';
  const saw = `${what} ${reached} ${formatNames(excused)}, while links were cut or peers were down`;
  return unsure(saw, first);
}

const guestMessagesArrive = eventualCheck({
  rules: ['A8'],
  expected: 'Messages arrive however TCP splits them: several in one segment, or one in two.',
  takes: { about: 'the peers that must get them (default: all)' },
  needs: deliveryUnobservable,
  judge(run) {
    const idsByText = new Map(
      run.index
        .messages('gossip')
        .map(({ from, text, message }) => [`${from} ${text}`, message.id]),
    );
    const results = run.index.of('offered').flatMap(({ id, node, text }, index) => {
      // The values of the run may give a message another ID than the template gave it.
      const trace = run.traces.of(idsByText.get(`${node} ${text}`) ?? id) as MessageTrace;
      const { atMs } = trace.first;
      const what = `the grader's message ${index + 1} (${formatSeconds(atMs)})`;
      return run.floods.overlap(atMs, atMs) ? [] : judgeOffer(run, trace, node, what);
    });
    const result = allMustPass(results, 'no guest has sent a message');
    return (result.verdict === 'pass' && mostlyUnread(run, 'peer')) || result;
  },
});

/**
 * Judges the peers that got a message directly from the node that offered it. Whether they forward
 * it is another question.
 */
function judgeOffer(run: Run, trace: MessageTrace, offeredBy: NodeName, what: string): CheckResult {
  const { id, copies, first } = trace;
  const others = run.live('peer').filter((peer) => peer !== offeredBy);
  const receivers = others.filter(
    (peer) =>
      copies.some(({ from, to }) => from === offeredBy && to === peer) ||
      // Some programs close the connection after the first half.
      run.traces.mayHaveArrivedUnread(id, peer, first.atMs + deliveryMsMax),
  );
  // The lab may have failed to send it, or to send it completely.
  if (receivers.length === 0) return unsure(`${what} was never sent`, first);
  // A peer that has written nothing since may write its log later.
  const receipts = new Map(
    receivers.flatMap((peer) => {
      const all = [...run.lines.of(peer, 'received'), ...receiptLogsOf(run, peer).flat()];
      const isCurrent = [...all, ...run.lines.of(peer, 'other')].some(
        ({ atMs }) => atMs >= first.atMs,
      );
      return all.length > 0 && isCurrent ? [[peer, all] as const] : [];
    }),
  );
  // That the bytes arrived proves nothing: the peer must log the message or forward it.
  const hasProcessed = (peer: NodeName): boolean =>
    receipts.get(peer)?.some((line) => run.traces.of(line.id ?? '') === trace) ??
    copies.some(({ from, to }) => from === peer || (to === peer && from !== offeredBy));
  // A peer that has generated an identical message drops this one as a duplicate.
  const missing = receivers.filter(
    (peer) => !hasProcessed(peer) && !trace.authors.has(peer) && run.wasUp(peer, first.atMs),
  );
  if (missing.length === 0) {
    const reached = receivers.filter(hasProcessed);
    if (reached.length === 0) return unsure(`no peer that got ${what} had to process it`, first);
    return passed(`${what} reached ${formatNames(reached)}`, first);
  }
  const wouldShowIt = (peer: NodeName): boolean =>
    receipts.has(peer) ||
    run.peers.some((other) => other !== offeredBy && run.neighbors.at(peer, other, first.atMs));
  const saw = `${formatNames(missing)} did not process ${what}`;
  return (missing.some(wouldShowIt) ? failed : unsure)(saw, first);
}

export const gossipDeliveryChecks = {
  'gossip-reaches-everyone': gossipReachesEveryone,
  'text-reaches-everyone': textReachesEveryone,
  'guest-messages-arrive': guestMessagesArrive,
} as const satisfies Record<string, Check>;
