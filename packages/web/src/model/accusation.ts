/** Follows the suspicion against a peer from its last answer to its removal, and judges it. */
import { needlessReports, type RemovalReason } from '@hearsay/common/reasons';
import { isUp, lifeText, type Network } from './network.js';
import { type EventKind, forwarded, isRefutation, onPurpose } from './network-event.js';
import { isBareIp } from './portless-reports.js';
import { entryOf, type ListEntry, seedsOf } from './seed-lists.js';
import type { Mark } from './source.js';

export interface Accusation {
  readonly peer: string;
  /** Strikes, reports, their arrivals at seeds, refusals and removals, in order of time. */
  readonly marks: Mark[];
}

/** After this time without a strike in progress, the next strike or report is a new accusation. */
const pauseMs = 2_000;

const accusingKinds: readonly EventKind[] = ['strike', 'report', 'arrival'];

/** All accusations of a network, in the order in which they began. */
export function accusationsIn(network: Network): Accusation[] {
  const { marks, spans } = network;
  const all: Accusation[] = [];
  const current = new Map<string, { accusation: Accusation; untilMs: number }>();
  const strikeEnds = new Map(
    spans
      .filter(({ kind }) => kind === 'strike')
      .map(({ node, other, fromMs, toMs }) => [`${node} ${other} ${fromMs}`, toMs]),
  );
  const stayedDown = (peer: string, fromMs: number, toMs: number) =>
    network.downTimesOf(peer).some(([downMs, upMs]) => downMs <= fromMs && toMs < upMs);
  const causes = causesIn(marks);
  const homes = new Map<Mark, Accusation>();
  for (const mark of marks) {
    if (causes.has(mark)) continue;
    const { kind, node, other: peer, atMs } = mark;
    if (kind === 'start' && atMs > (current.get(node)?.untilMs ?? 0)) current.delete(node);
    const isAccusing = accusingKinds.includes(kind);
    if (peer === undefined || !(isAccusing || kind === 'refusal' || kind === 'remove')) continue;
    let open = current.get(peer);
    const isOver =
      open !== undefined && atMs > open.untilMs + pauseMs && !stayedDown(peer, open.untilMs, atMs);
    // A death right after a forged report is another story, and does not make that report right.
    const first = open?.accusation.marks[0];
    const hasDiedSince =
      first?.kind === 'arrival' &&
      stayedDown(peer, atMs, atMs) &&
      !stayedDown(peer, first.atMs, atMs);
    if (open === undefined || (isAccusing && (isOver || hasDiedSince))) {
      open = { accusation: { peer, marks: [] }, untilMs: atMs };
      current.set(peer, open);
      all.push(open.accusation);
    }
    open.accusation.marks.push(mark);
    homes.set(mark, open.accusation);
    const endMs = kind === 'strike' ? strikeEnds.get(`${node} ${peer} ${atMs}`) : atMs;
    open.untilMs = Math.max(open.untilMs, endMs ?? Number.POSITIVE_INFINITY);
  }
  for (const [mark, report] of causes) homes.get(report)?.marks.push(mark);
  for (const accusation of all) accusation.marks.sort((a, b) => a.atMs - b.atMs);
  return all;
}

/**
 * Finds for each line of a seed the report in a peer's log that it is about. Times do not help,
 * since a report may be in flight for minutes. A second copy that no seed forwarded is a replay.
 */
function causesIn(marks: readonly Mark[]): Map<Mark, Mark> {
  const sent = marks.filter(({ kind }) => kind === 'report');
  const reports = new Map(sent.map((one) => [`${one.node} ${one.other} ${one.stamp}`, one]));
  const delivered = new Set<string>();
  /** The cause of the latest arrival, for each seed, reporter and accused peer. */
  const latest = new Map<string, Mark | undefined>();
  const causes = new Map<Mark, Mark>();
  for (const mark of marks) {
    const { kind, node: seed, reporter, other, stamp, reason } = mark;
    if (reporter === undefined) continue;
    const [subject, message] = [`${seed} ${reporter} ${other}`, `${reporter} ${other} ${stamp}`];
    if (kind === 'arrival') {
      const isReplay = reason !== forwarded && delivered.has(`${seed} ${message}`);
      if (reason !== forwarded) delivered.add(`${seed} ${message}`);
      latest.set(subject, isReplay ? undefined : reports.get(message));
    }
    const cause = latest.get(subject);
    if (cause !== undefined) causes.set(mark, cause);
  }
  return causes;
}

/** Finds the first report in the log of a peer, or else the first line of a seed about one. */
export function reportOf({ marks }: Accusation): Mark | undefined {
  return (
    marks.find(({ kind }) => kind === 'report') ??
    marks.find(({ kind, reason }) => kind === 'arrival' && reason !== forwarded) ??
    marks.find(({ reporter }) => reporter !== undefined)
  );
}

export interface Judgement {
  readonly verdict: 'right' | 'late' | 'false' | 'unknown' | 'unreported' | 'left';
  readonly text: string;
}

/** Compares the first report with what the accused peer's own log says at that time. */
export function judge(network: Network, accusation: Accusation): Judgement {
  const { peer, marks } = accusation;
  const title = network.titleOf(peer);
  const result = (verdict: Judgement['verdict'], text: string) => ({ verdict, text });
  const report = reportOf(accusation);
  if (report === undefined)
    return result('unreported', `No log has a report of ${title} at that time.`);
  const node = network.stateAt(report.atMs).get(peer);
  const isRefuted = marks.some(isRefutation);
  if (isBareIp(peer) && !isRefuted)
    return result('unknown', `Unknown which peer was reported: the report names only ${peer}.`);
  // Any sender can put the name of the accused peer under a report.
  if (report.node === peer || (report.reporter === peer && node?.life !== 'running' && !isRefuted))
    return result('left', `No death: ${title} left, and told its seeds.`);
  if (node?.life === 'running') {
    const strike = marks.find(({ kind, node }) => kind === 'strike' && node === report.node);
    if (strike?.reason === onPurpose)
      return result('unknown', `The grader let ${title} ignore requests, and it was reported.`);
    const down = strike && network.stateAt(strike.atMs).get(peer);
    if (down !== undefined && !isUp(down))
      return result('late', `Late report: ${title} had been ${down.life}, but was running again.`);
    const cut = node.cutFrom.has(report.node)
      ? `, but cut off from ${network.titleOf(report.node)}`
      : '';
    return result('false', `False report: ${title} was running${cut}.`);
  }
  if (node !== undefined && node.life !== 'no log') {
    const verb = node.life === 'left' || node.life === 'stopped' ? 'had' : 'was';
    return result('right', `Correct report: ${title} ${verb} ${lifeText(network, node)}.`);
  }
  return isRefuted
    ? result('false', `False report: ${title} answered a seed.`)
    : result('unknown', `Unknown whether the report was right: ${title} has no log here.`);
}

/** Where a report came from that only seeds have logged. */
export function originOf(network: Network, accusation: Accusation): string | undefined {
  const { node, reporter, from, reason } = reportOf(accusation) ?? {};
  if (node === undefined || reporter === undefined) return undefined;
  const arrived = reason === forwarded ? 'was forwarded' : 'came';
  const socket = from === undefined ? '' : ` from ${from}`;
  const hasLog = network.nodes.some(({ name, hasLog }) => name === reporter && hasLog);
  const ofNode = hasLog ? 'whose log has no such report at that time' : 'which has no log here';
  const log = isBareIp(reporter) ? 'and no log from that IP has such a report' : ofNode;
  return (
    `The report ${arrived} to ${network.titleOf(node)}${socket}. ` +
    `It names ${network.titleOf(reporter)} as its sender, ${log}.`
  );
}

/** What the page says about a seed that has logged no decision. */
const entryTexts: Readonly<Record<ListEntry, string>> = {
  listed: 'still listed it',
  removed: 'no longer listed it',
  absent: 'did not list it',
  unknown: 'unknown',
  down: 'was down',
};

const reported: RemovalReason = 'reported';

/** Finds the decision of each seed, and the line that states it. */
export function decisionsOf(network: Network, accusation: Accusation) {
  const { peer, marks } = accusation;
  const state = network.stateAt((marks.at(-1) as Mark).atMs);
  const { verdict } = judge(network, accusation);
  return seedsOf(state).map((seed): { seed: string; mark: Mark | undefined; text: string } => {
    const own = marks.filter(({ node }) => node === seed.name);
    const removal = own.find(({ kind }) => kind === 'remove');
    const mark = removal ?? own.find(isRefutation) ?? own.find(({ kind }) => kind === 'refusal');
    const result = (text: string) => ({ seed: seed.name, mark, text });
    if (mark === undefined)
      return result(entryTexts[isBareIp(peer) ? 'unknown' : entryOf(seed, peer)]);
    const { reason = reported } = mark;
    if (removal === undefined)
      return result(needlessReports.get(reason)?.[0] ?? `refused: ${reason}`);
    // A seed that votes may remove a leaving peer before the report reaches it.
    return result(
      reason === reported || verdict === 'left' ? 'removed it' : `removed it: ${reason}`,
    );
  });
}
