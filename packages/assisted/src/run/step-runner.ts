/**
 * Runs the steps of a scenario.
 *
 * Consecutive expectations are awaited together, each until its own deadline. Those that must
 * always hold are judged at the end. The scenario ends at its time limit; expectations not reached
 * by then are `unknown`, never failed.
 */

import { setTimeout as elapsed } from 'node:timers/promises';
import { pluralize } from '@hearsay/common/pluralize';
import type { NodeName } from '@hearsay/grader/history/run-event';
import type { RunHistory, Timing } from '@hearsay/grader/history/run-history';
import type { Outcome, ScenarioReport } from '@hearsay/grader/run/outcome';
import type { CheckResult } from '@hearsay/grader/run/verdict';
import { defaultDeadline, durationMs } from '../adapters/duration.js';
import type { Check, CheckParameters } from '../judge/check.js';
import { type CheckName, checks } from '../judge/check-registry.js';
import { exitsOf } from '../judge/projections/exits.js';
import { projectionsOf } from '../judge/projections/projections.js';
import { freezeProgress } from './counted-freeze.js';
import type { EventRecorder } from './event-recorder.js';
import {
  firstGuest,
  firstPeer,
  type NodeCounts,
  type NodeSelection,
  nodeNamesOf,
} from './scenario/node-selection.js';
import { isFileRequestKind, type Scenario, type Step, StepError } from './scenario/scenario.js';
import type { ScenarioNetwork } from './scenario-network.js';
import { outcomesOf } from './scenario-outcomes.js';
import { withSkippedChecks } from './system-gaps.js';

/** Checks take processor time, so a slow network is checked less often. */
const pollIntervalsMs = { shortest: 100, longest: 400 };
const pollsPerInterval = 10;
/** A frozen node must go on in time to answer the request that ends its freeze. */
const freezePollMs = 10;

const allNodes: NodeSelection = [{ role: 'seed' }, { role: 'peer' }, { role: 'guest' }];

/** The note about a `wait-for` step that timed out begins with these words. */
export const continuedWithout = 'continued without';

interface PendingExpectation {
  /** The index of the step. */
  readonly step: number;
  readonly check: CheckName;
  readonly question: CheckParameters;
  readonly fromMs: number;
  readonly deadlineMs: number;
}

/** When a check was asked. A replay asks it at the same times. */
export interface Wait extends PendingExpectation {
  readonly judgedMs: number;
  /** When the scenario went on. */
  readonly untilMs: number;
  readonly hasPassed: boolean;
  /** Whether it was asked only once, about the complete run. */
  readonly isAtEnd: boolean;
}

export type StepResults = Pick<ScenarioReport, 'outcomes' | 'notes' | 'wasCutShort'>;

export class StepRunner {
  readonly waits: Wait[] = [];
  private readonly judgements = new Map<number, CheckResult>();
  private readonly permanentExpectations: PendingExpectation[] = [];
  private readonly notes: string[] = [];
  private readonly limitMs: number;
  private readonly pollIntervalMs: number;
  /** When the scenario ends at the latest. The time to start its nodes does not count. */
  private endMs: number;
  /** When the last action finished; deadlines count from there. */
  private lastActionMs: number;
  /** Checks look at the events from here on. A counted freeze is a part of what they judge. */
  private sinceMs: number;
  /** Why the scenario was aborted. */
  private stepError: StepError | undefined;

  constructor(
    private readonly scenario: Scenario,
    private readonly timing: Timing,
    private readonly nodeCounts: NodeCounts,
    private readonly recorder: EventRecorder,
    private readonly network: ScenarioNetwork,
    private readonly signal: AbortSignal,
  ) {
    this.limitMs = durationMs(scenario.limit, timing);
    const { shortest, longest } = pollIntervalsMs;
    const shareMs = Math.min(timing.gossipMs, timing.livenessMs) / pollsPerInterval;
    this.pollIntervalMs = Math.max(shortest, Math.min(shareMs, longest));
    this.lastActionMs = recorder.nowMs;
    this.sinceMs = recorder.nowMs;
    this.endMs = recorder.nowMs + this.limitMs;
  }

  /** Resolves when all expectations have a verdict. */
  async run(): Promise<StepResults> {
    const { steps } = this.scenario;
    for (let index = 0; index < steps.length && !this.isOver;) {
      const group = this.expectationsFrom(index);
      this.permanentExpectations.push(...group.filter(isPermanent));
      if (group.length > 0) await this.waitForAll(group.filter((one) => !isPermanent(one)));
      else await this.runAction(steps[index] as Step);
      index += Math.max(1, group.length);
    }
    const wasCutShort = this.recorder.nowMs >= this.endMs;
    if (wasCutShort) {
      const seconds = Math.round(this.limitMs / 1_000);
      this.notes.push(`the scenario reached its time limit of ${seconds} s`);
    }
    if (this.stepError === undefined) await this.judgePermanentExpectations();
    else if (this.stepError.kind === 'program') this.judgeHabits();
    const unreached = this.judgementIfNotReached();
    const outcomes = outcomesOf(this.scenario, (step) => this.judgements.get(step) ?? unreached);
    return { outcomes: withSkippedChecks(outcomes), notes: this.notes, wasCutShort };
  }

  private get isOver(): boolean {
    const { signal, stepError, recorder, endMs } = this;
    return signal.aborted || stepError !== undefined || recorder.nowMs >= endMs;
  }

  /** The consecutive expectations from this step on. */
  private expectationsFrom(start: number): PendingExpectation[] {
    const group: PendingExpectation[] = [];
    for (const step of this.scenario.steps.slice(start)) {
      if (step.expect === undefined) break;
      group.push(this.expectationOf(step, step.expect));
    }
    return group;
  }

  private expectationOf(step: Step, name: CheckName): PendingExpectation {
    const { about, count, text, within = defaultDeadline } = step;
    const { sinceMs, lastActionMs } = this;
    const question = { about: about && this.names(about), sinceMs, count, text };
    const deadlineMs = lastActionMs + durationMs(within, this.timing);
    const index = this.scenario.steps.indexOf(step);
    return { step: index, check: name, question, fromMs: this.recorder.nowMs, deadlineMs };
  }

  private names(selection: NodeSelection): NodeName[] {
    return nodeNamesOf(selection, this.nodeCounts);
  }

  /** Asks each check until it passes or its deadline is over. */
  private async waitForAll(group: readonly PendingExpectation[]): Promise<void> {
    const { recorder, scenario, timing } = this;
    const isOnlyAwaited = group.some(({ step }) => scenario.steps[step]?.expect === undefined);
    const finished: Wait[] = [];
    let askedMs = recorder.nowMs;
    for (let pending = group; pending.length > 0 && !this.isOver;) {
      const due = pending.filter(({ deadlineMs }) => recorder.nowMs >= deadlineMs);
      // The seeds' lists may show what no log contains. An expectation asks only at its deadline.
      const polled = recorder.nowMs - askedMs > timing.livenessMs ? pending : [];
      if ((isOnlyAwaited ? polled : due).some(needsSeedLists)) {
        askedMs = recorder.nowMs;
        await this.askSeeds();
      }
      const history = recorder.history(this.network);
      pending = pending.filter((one) => {
        const judgement = checkOf(one).judge(history, one.question);
        const isFinal = judgement.verdict === 'pass' || due.includes(one);
        if (isFinal || isOnlyAwaited) this.judgements.set(one.step, judgement);
        if (isFinal) finished.push(waitOf(one, history, judgement));
        return !isFinal;
      });
      if (pending.length > 0) await this.pause(this.pollIntervalMs);
    }
    this.waits.push(...finished.map((wait) => ({ ...wait, untilMs: recorder.nowMs })));
  }

  private async judgePermanentExpectations(): Promise<void> {
    if (this.permanentExpectations.some(needsSeedLists)) await this.askSeeds();
    if (this.permanentExpectations.some((one) => checkOf(one).needsOwnConnections))
      await this.network.recordOwnConnections();
    const history = this.recorder.history(this.network, true);
    for (const one of this.permanentExpectations) {
      const judgement = checkOf(one).judge(history, one.question);
      this.judgements.set(one.step, judgement);
      this.waits.push(waitOf(one, history, judgement));
    }
  }

  /** Programs that crash while the network starts may already have done some things right. */
  private judgeHabits(): void {
    const history = this.recorder.history(this.network, true);
    for (const step of this.scenario.steps) {
      const one = step.expect && this.expectationOf(step, step.expect);
      if (!one || !checkOf(one).showsHabit || this.judgements.has(one.step)) continue;
      // The run was too short to show that something always holds.
      if (isPermanent(one)) continue;
      const judgement = checkOf(one).judge(history, one.question);
      if (judgement.verdict === 'pass') this.judgements.set(one.step, judgement);
    }
  }

  /** Peers that have given up after a refusal did start, so their scenario goes on. */
  private endsScenario({ kind }: StepError): boolean {
    if (kind !== 'program') return kind !== 'few';
    const { orderlyExits, crashes } = exitsOf(this.recorder.history(this.network));
    return orderlyExits.length === 0 || crashes.length > 0;
  }

  /** The result of an expectation that was never reached. */
  private judgementIfNotReached(): CheckResult & Pick<Outcome, 'isUnseen'> {
    const { stepError } = this;
    const saw = stepError?.message ?? 'the scenario ended before this could be observed';
    const last = this.recorder.events.findLast(({ kind }) => kind === 'ended');
    const evidence = stepError?.kind === 'program' && last !== undefined ? [last] : [];
    const verdict = stepError?.kind === 'program' ? 'fail' : 'unknown';
    return { verdict, saw, evidence, isUnseen: true };
  }

  private async runAction(step: Step): Promise<void> {
    const beganMs = this.recorder.nowMs;
    try {
      await this.withinLimit(step);
      if (step.start && !this.isOver) this.endMs += this.recorder.nowMs - beganMs;
    } catch (error) {
      if (!(error instanceof StepError)) throw error;
      this.notes.push(error.message);
      if (this.endsScenario(error)) this.stepError = error;
    }
    this.lastActionMs = this.recorder.nowMs;
    this.sinceMs = step.probes === undefined ? this.lastActionMs : beganMs;
  }

  /** Stops waiting at the time limit or on an interruption. Closing the network ends the action. */
  private async withinLimit(step: Step): Promise<void> {
    const done = this.startAction(step).then(() => true);
    done.catch(() => {}); // An action may still fail after the scenario has ended.
    while (!this.isOver) {
      const isDone = await Promise.race([done, this.pause(this.pollIntervalMs)]);
      if (isDone) return;
      // If the next check had to read all events at once, no message would pass in that time.
      // While nodes start, the lab may not know the addresses in their messages yet.
      if (!step.start && !step.restart) projectionsOf(this.recorder.history(this.network));
    }
  }

  private async startAction(step: Step): Promise<void> {
    const { network, timing } = this;
    const names = (selection: NodeSelection | undefined): NodeName[] =>
      this.names(selection ?? allNodes);
    if (step.start) return network.start(names(step.start), this.names(step.knowing ?? []));
    if (step.restart) return network.restart(names(step.restart), step.new);
    if (step.wait) return this.pause(durationMs(step.wait, timing));
    if (step['wait-for']) return this.waitFor(step, step['wait-for']);
    if (step.ask) return this.askSeeds(names(step.ask));
    if (step.say) return network.typeLine(this.names(step.at ?? firstPeer), step.say);
    if (step.fetch) return network.fetch(this.names(step.at ?? firstPeer), step.fetch);
    if (step.kill) return network.signal(names(step.kill), 'kill');
    if (step.stop) return this.freeze(names(step.stop), step.probes);
    if (step.continue) return network.signal(names(step.continue), 'resume');
    const pair = step.cut ?? step.between;
    const groups = [names(pair?.[0]), names(pair?.[1])] as const;
    if (step.cut) return network.links.cut(groups);
    if (step.heal) return network.links.heal(pair && groups);
    if (step.slow) return network.links.change(groups, { delayMs: durationMs(step.slow, timing) });
    if (step.lossy) return network.links.change(groups, { lossRate: step.lossy });
    if (step.invite) return network.invite(names(step.invite), step.manner ?? 'good');
    if (step.send === undefined) return;
    const usualReceivers = isFileRequestKind(step.send) ? 'peer' : 'seed';
    return network.guests.send(this.names(step.by ?? firstGuest), {
      what: step.send,
      count: step.count ?? 1,
      to: this.names(step.to ?? [{ role: usualReceivers }]),
      about: this.names(step.about ?? []),
      file: step.file,
    });
  }

  private async freeze(names: readonly NodeName[], probes: number | undefined): Promise<void> {
    await this.network.signal(names, 'suspend');
    if (probes !== undefined) await Promise.all(names.map((name) => this.resume(name, probes)));
  }

  private async resume(name: NodeName, probes: number): Promise<void> {
    const progress = () => freezeProgress(this.recorder.history(this.network), name, probes);
    while (!this.isOver && !progress().isOver) await this.pause(freezePollMs);
    if (this.isOver) return;
    const { rounds } = progress();
    await this.network.signal([name], 'resume');
    const requests = pluralize(rounds, 'unanswered liveness request');
    if (rounds < probes) this.notes.push(`${name} was resumed after ${requests}, not ${probes}`);
  }

  private async waitFor(step: Step, name: CheckName): Promise<void> {
    const awaited = this.expectationOf(step, name);
    await this.waitForAll([awaited]);
    const judgement = this.judgements.get(awaited.step);
    if (judgement !== undefined && judgement.verdict !== 'pass')
      this.notes.push(`${continuedWithout} \`${name}\`: ${judgement.saw}`);
  }

  /** If the lab does not know how the program asks, the lists stay unknown. */
  private async askSeeds(names?: readonly NodeName[]): Promise<void> {
    try {
      await this.network.askSeeds(names);
    } catch (error) {
      if (!(error instanceof StepError)) throw error;
      if (!this.notes.includes(error.message)) this.notes.push(error.message);
    }
  }

  /** Ends early at the time limit or on an interruption. */
  private async pause(durationMs: number): Promise<void> {
    const leftMs = Math.max(0, this.endMs - this.recorder.nowMs);
    const { signal } = this;
    await elapsed(Math.min(durationMs, leftMs), undefined, { signal }).catch(() => undefined);
  }
}

function checkOf({ check }: PendingExpectation): Check {
  return checks[check];
}

function isPermanent(expectation: PendingExpectation): boolean {
  return checkOf(expectation).holds === 'always';
}

function needsSeedLists(expectation: PendingExpectation): boolean {
  return checkOf(expectation).needsSeedLists === true;
}

function waitOf(asked: PendingExpectation, history: RunHistory, { verdict }: CheckResult): Wait {
  const { nowMs, isComplete: isAtEnd } = history;
  return { ...asked, judgedMs: nowMs, untilMs: nowMs, hasPassed: verdict === 'pass', isAtEnd };
}
