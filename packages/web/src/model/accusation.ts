/** Follows the suspicion against a peer from its last answer to its removal, and judges it. */
import { isUp, lifeText, type Network } from './network.js';
import { onPurpose } from './network-event.js';
import type { Mark } from './source.js';

export interface Accusation {
  readonly peer: string;
  /** Strikes, reports, refusals and removals, in order of time. */
  readonly marks: Mark[];
}

/** After this time without a strike in progress, the next strike or report is a new accusation. */
const pauseMs = 2_000;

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
  for (const mark of marks) {
    const { kind, node, other: peer, atMs } = mark;
    if (kind === 'start' && atMs > (current.get(node)?.untilMs ?? 0)) current.delete(node);
    const isAccusing = kind === 'strike' || kind === 'report';
    if (peer === undefined || !(isAccusing || kind === 'refusal' || kind === 'remove')) continue;
    let open = current.get(peer);
    const isOver =
      open !== undefined && atMs > open.untilMs + pauseMs && !stayedDown(peer, open.untilMs, atMs);
    if (open === undefined || (isAccusing && isOver)) {
      open = { accusation: { peer, marks: [] }, untilMs: atMs };
      current.set(peer, open);
      all.push(open.accusation);
    }
    open.accusation.marks.push(mark);
    const endMs = kind === 'strike' ? strikeEnds.get(`${node} ${peer} ${atMs}`) : atMs;
    open.untilMs = Math.max(open.untilMs, endMs ?? Number.POSITIVE_INFINITY);
  }
  return all;
}

export interface Judgement {
  readonly verdict: 'right' | 'late' | 'false' | 'unknown' | 'unreported' | 'left';
  readonly text: string;
  /** The first report, or else the first strike. */
  readonly lead: Mark | undefined;
}

/** Compares the first report with what the accused peer's own log says at that time. */
export function judge(network: Network, { peer, marks }: Accusation): Judgement {
  const title = network.titleOf(peer);
  const report = marks.find(({ kind }) => kind === 'report');
  if (report === undefined) {
    const lead = marks.find(({ kind }) => kind === 'strike');
    return { verdict: 'unreported', text: `No log has a report of ${title}.`, lead };
  }
  const node = network.stateAt(report.atMs).get(peer);
  const result = (verdict: Judgement['verdict'], text: string) => ({ verdict, text, lead: report });
  if (report.node === peer) return result('left', `No death: ${title} left, and told its seeds.`);
  if (node?.life === 'running') {
    const strike = marks.find(({ kind, node }) => kind === 'strike' && node === report.node);
    if (strike?.reason === onPurpose)
      return result('unknown', `The lab let ${title} ignore requests, and it was reported.`);
    const down = strike && network.stateAt(strike.atMs).get(peer);
    if (down !== undefined && !isUp(down))
      return result('late', `Late report: ${title} had been ${down.life}, but was running again.`);
    const cut = node.cutFrom.has(report.node)
      ? `, but cut off from ${network.titleOf(report.node)}`
      : '';
    return result('false', `False report: ${title} was running${cut}.`);
  }
  if (node !== undefined && node.life !== 'no log') {
    return result('right', `Right report: ${title} was ${lifeText(network, node)}.`);
  }
  return marks.some(({ kind, reason }) => kind === 'refusal' && reason === 'it answers')
    ? result('false', `False report: ${title} answered a seed.`)
    : result('unknown', `Unknown whether the report was right: ${title} has no log here.`);
}
