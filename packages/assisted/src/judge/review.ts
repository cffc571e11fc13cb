/**
 * Reviews the result of every check. A failure needs two witnesses: it becomes `unknown` if events
 * were omitted, if the logs contradict the wire, or if the run shows that the adapter misreads the
 * program. `crashes.ts` says what becomes of a result that a crash has caused.
 */

import type { SentPeerList } from '@hearsay/grader/history/peer-lists';
import type { RunEvent } from '@hearsay/grader/history/run-event';
import type { CheckResult, Rule } from '@hearsay/grader/run/verdict';
import { type Check, evidenceMax } from './check.js';
import { unsure } from './check-helpers.js';
import { resultAfterCrash } from './crashes.js';
import { deadNodesOf, earliestReportMs } from './projections/deaths.js';
import type { LoggedLine } from './projections/log-lines.js';
import type { Run } from './run.js';

export function reviewed(run: Run, check: Check, result: CheckResult): CheckResult {
  const { verdict, saw, evidence } = result;
  const isSilence = verdict === 'pass' && check.holds === 'always';
  if (run.omittedEvents > 0 && (isSilence || (verdict === 'fail' && !check.isConclusive)))
    return unsure(`${saw}, but ${run.omittedEvents} events were not recorded`, ...evidence);
  if (run.isUnfit && verdict === 'fail') return doubted(result, 'the adapter is marked `not-fit`');
  const crash = resultAfterCrash(run, check, result);
  if (crash !== undefined || verdict !== 'fail') return crash ?? result;
  const [rule = 'A1'] = check.rules;
  for (const { rules, object } of objections) {
    const [doubt, event] = (rules.includes(rule) && object(run, result)) || [];
    if (doubt !== undefined && event !== undefined) return doubted(result, doubt, event);
  }
  return result;
}

function doubted({ saw, evidence }: CheckResult, doubt: string, ...more: RunEvent[]): CheckResult {
  const shown = [...more, ...evidence].slice(0, evidenceMax);
  return { ...unsure(`${doubt}, so this is not certain: ${saw}`, ...shown), doubt };
}

/** A reason to doubt a failure, and the event that shows it. */
type Objection = readonly [doubt: string, event: RunEvent] | undefined;

/** The objections to the failures of checks, by the first rule of the check. */
const objections: readonly {
  readonly rules: readonly Rule[];
  object(run: Run, failure: CheckResult): Objection;
}[] = [
  { rules: ['A2', 'A3', 'A4'], object: unseenRegistration },
  { rules: ['A5', 'A6', 'A7', 'A8'], object: unseenReceipt },
  { rules: ['A10'], object: blindPing },
  { rules: ['A11'], object: (run) => (run.reports.length > 0 ? undefined : blindPing(run)) },
  { rules: ['A11'], object: unseenReport },
  { rules: ['A2', 'A4', 'A12'], object: misreadList },
];

/** A seed logs a peer that the wire shows at no seed. */
function unseenRegistration(run: Run): Objection {
  const line = run.seeds
    .flatMap((seed) => run.lines.of(seed, 'registered'))
    .find(({ about = '' }) => run.peers.includes(about) && !run.registrations.of(about, 0).length);
  if (line === undefined || !run.wireComplete) return undefined;
  return [`the wire lacks the registration of ${line.about} that ${line.node} logged`, line];
}

/** A peer logs a message that the wire shows elsewhere, but not on its way to this peer. */
function unseenReceipt(run: Run): Objection {
  for (const { receivedLines, copies, arrivals, authors, madeLines, id } of run.traces.all) {
    for (const [peer, line] of copies.length > 0 && run.showsSenders ? receivedLines : []) {
      if ([arrivals, authors, madeLines].some((known) => known.has(peer))) continue;
      if (run.traces.mayHaveArrivedUnread(id, peer, line.atMs)) continue;
      return [`the wire lacks a message that ${peer} logged as received`, line];
    }
  }
  return undefined;
}

/** `ping` knows no ports, so it cannot tell whom a peer means if the nodes share an IP. */
function blindPing(run: Run): Objection {
  const ping = run.index
    .of('pinged')
    .find(({ whom }) => run.nodes.every(({ name }) => name !== whom));
  return ping && [`${ping.node} pings ${ping.whom}, which is not the IP of one node`, ping];
}

/** The wire shows no report, but a seed names a dead peer at the time when one was due. */
function unseenReport(run: Run): Objection {
  if (!run.wireComplete || run.reports.length > 0) return undefined;
  const isAboutDeath = ({ atMs, about = '', peers = [about] }: LoggedLine): boolean =>
    deadNodesOf(run).some(
      (dead) =>
        peers.length === 1 &&
        peers[0] === dead.node &&
        atMs > dead.atMs + earliestReportMs(run.timing),
    );
  const line = run.events.find(
    (event) => event.kind === 'logged' && run.seeds.includes(event.node) && isAboutDeath(event),
  );
  return line && ['the wire has no dead-node message, but a seed logged the dead peer', line];
}

/** The failure rests on a list that has gained an address of no node in place of a peer. */
function misreadList(run: Run, { evidence }: CheckResult): Objection {
  const lacksPeer = ({ seed, peers, event }: SentPeerList): boolean =>
    [...run.registrations.all].some(
      (one) =>
        one.seed === seed &&
        one.event.atMs < event.atMs &&
        !peers.includes(one.peer) &&
        run.peers.includes(one.peer),
    );
  const list = run.lists.all.find(
    (one) =>
      evidence.includes(one.event) &&
      one.peers.some((peer) => peer.includes(':')) &&
      lacksPeer(one),
  );
  return list && [`the grader does not know every address in a list of ${list.seed}`, list.event];
}
