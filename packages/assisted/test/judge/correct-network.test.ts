/** @module-tag slow */

import type { RunEvent } from '@hearsay/grader/history/run-event';
import type { RunHistory } from '@hearsay/grader/history/run-history';
import type { CheckResult } from '@hearsay/grader/run/verdict';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type CheckName, checkNames, checks } from '../../src/judge/check-registry.js';
import { type Defect, type NetworkOptions, simulateCorrectNetwork } from './correct-network.js';
import { judgeHistory } from './history-builder.js';

/** Correct programs for the 2025 assignment may have any number of neighbors. */
const checkedNames = checkNames.filter((name) => name !== 'few-neighbors');

/** The end of a history is a deadline, so leave time for everything to happen. */
function simulateWithMargin(rng: number, options: NetworkOptions): RunHistory {
  return simulateCorrectNetwork(rng, { ...options, durationMs: options.durationMs + 12_000 })
    .history;
}

function verdicts(history: RunHistory, sinceMs = 0): Record<string, string> {
  return Object.fromEntries(
    checkedNames.map((name) => [name, judgeHistory(history, name, { sinceMs }).verdict]),
  );
}

/** A frozen victim is alive and rightly reported, so `not-reported` asks about the other peers. */
function judgeCorrect(history: RunHistory, name: CheckName): CheckResult {
  const isFrozen = name === 'not-reported' && history.events.some(({ kind }) => kind === 'stopped');
  const others = history.nodes.filter((node) => node.role === 'peer' && node.name !== 'peer 1');
  return judgeHistory(history, name, isFrozen ? { about: others.map((node) => node.name) } : {});
}

/** The nodes and the failures they are blamed for; empty if there are none. */
function failures(history: RunHistory): string[] {
  return checkedNames.flatMap((name) => {
    const { verdict, saw } = judgeCorrect(history, name);
    return verdict === 'fail' ? [`${name}: ${saw}`] : [];
  });
}

const anyVictim = fc.record({
  how: fc.constantFrom('killed' as const, 'stopped' as const),
  atMs: fc.integer({ min: 2_000, max: 5_000 }),
});
const anyOptions: fc.Arbitrary<NetworkOptions> = fc.record({
  keepsConnections: fc.boolean(),
  peers: fc.integer({ min: 2, max: 8 }),
  durationMs: fc.integer({ min: 3_000, max: 16_000 }),
  victim: fc.option(anyVictim, { nil: undefined }),
});

const defects: Record<Defect, CheckName> = {
  'no-forwarding': 'forwards-to-neighbors',
  'back-to-sender': 'not-back-to-sender',
  twice: 'once-per-link',
  'logged-twice': 'receipts-logged-once',
  'one-miss': 'three-misses-first',
  'one-seed-told': 'reports-to-all-its-seeds',
  'deaf-seed': 'removed',
  'hangs-up-on-seeds': 'keeps-seed-connections',
  'too-few-seeds': 'registers-with-majority',
  'one-too-many': 'gossip-count',
  'new-times': 'forwards-unchanged',
};
const anyDefect = fc.constantFrom(...(Object.keys(defects) as Defect[]));
const longRun: Omit<NetworkOptions, 'keepsConnections'> = {
  peers: 6,
  durationMs: 16_000,
  victim: { how: 'killed', atMs: 4_000 },
};

function shiftTime(history: RunHistory, ms: number): RunHistory {
  const events = history.events.map((event) => ({ ...event, atMs: event.atMs + ms }));
  return { ...history, events, nowMs: history.nowMs + ms };
}

// Each run judges thousands of events by all checks.
fc.configureGlobal({ ...fc.readConfigureGlobal(), numRuns: 40 });

describe('a network of correct programs', () => {
  test('no random run has a failure', async () => {
    await fc.assert(
      fc.property(fc.nat(), anyOptions, (rng, options) => {
        expect(failures(simulateWithMargin(rng, options))).toEqual([]);
      }),
    );
  });

  test('no expectation that holds to the end fails at any earlier time', async () => {
    await fc.assert(
      fc.property(fc.nat(), anyOptions, fc.double({ min: 0, max: 1 }), (rng, options, share) => {
        const history = simulateWithMargin(rng, options);
        const nowMs = history.nowMs * share;
        const events = history.events.filter(({ atMs }) => atMs <= nowMs);
        const prefix = { ...history, events, nowMs, over: false };
        const broken = checkedNames.filter(
          (name) =>
            checks[name].holds === 'always' && judgeCorrect(prefix, name).verdict === 'fail',
        );
        expect(broken).toEqual([]);
      }),
    );
  });

  test('missing events cause no failure', async () => {
    await fc.assert(
      fc.property(
        fc.nat(),
        anyOptions,
        fc.iterator(fc.boolean(), { minLength: Infinity }),
        (rng, options, isKept) => {
          const history = simulateWithMargin(rng, options);
          const events = history.events.filter(() => isKept.next().value);
          const omittedEvents = history.events.length - events.length + 1;
          expect(failures({ ...history, events, omittedEvents })).toEqual([]);
        },
      ),
    );
  });

  test('missing events let no expectation pass that must hold to the end', () => {
    const { history } = simulateCorrectNetwork(1, { ...longRun, keepsConnections: true });
    const passing = checkedNames.filter(
      (name) =>
        checks[name].holds === 'always' &&
        judgeHistory({ ...history, omittedEvents: 1 }, name).verdict === 'pass',
    );
    expect(passing).toEqual([]);
  });

  test('logs without patterns in the adapter cause no failure', async () => {
    await fc.assert(
      fc.property(fc.nat(), anyOptions, (rng, options) => {
        const history = simulateWithMargin(rng, options);
        const events = history.events.filter(({ kind }) => kind !== 'logged');
        const logs = { seed: new Set<never>(), peer: new Set<never>(), never: new Set<never>() };
        expect(failures({ ...history, events, logs })).toEqual([]);
      }),
    );
  });

  test('a network of which only the logs can be read has no failure', async () => {
    await fc.assert(
      fc.property(fc.nat(), anyOptions, (rng, options) => {
        const history = simulateWithMargin(rng, options);
        const events = history.events.filter((event) => !('connection' in event));
        expect(failures({ ...history, events, wireComplete: false })).toEqual([]);
      }),
    );
  });
});

describe('a defect', () => {
  test.each(Object.entries(defects) as [Defect, CheckName][])(
    '`%s` fails `%s`',
    (defect, check) => {
      for (const keepsConnections of [true, false]) {
        const { history } = simulateCorrectNetwork(7, { ...longRun, keepsConnections }, defect);
        expect(judgeHistory(history, check).verdict).toBe('fail');
      }
    },
  );

  test('in forwarding leaves no other question about forwarding open', () => {
    const names: readonly CheckName[] = [
      ...(['forwards-to-neighbors', 'not-back-to-sender', 'once-per-link'] as const),
      'forwards-unchanged',
    ];
    for (const defect of ['no-forwarding', 'back-to-sender', 'twice', 'new-times'] as const) {
      const { history } = simulateCorrectNetwork(7, { ...longRun, keepsConnections: true }, defect);
      const others = names.filter((name) => name !== defects[defect]);
      expect(others.map((name) => judgeHistory(history, name).verdict)).toEqual(
        // A peer that forwards nothing earns nothing for the way in which it forwards.
        others.map(() => (defect === 'no-forwarding' ? 'fail' : 'pass')),
      );
    }
  });

  test('in forwarding, reporting or logging fails only the checks for it', async () => {
    const alone = (Object.keys(defects) as Defect[]).filter(
      // These two defects keep messages from arriving at all.
      (defect) => defect !== 'no-forwarding' && defect !== 'too-few-seeds',
    );
    await fc.assert(
      fc.property(
        fc.nat(),
        fc.boolean(),
        fc.constantFrom(...alone),
        (rng, keepsConnections, defect) => {
          const { history } = simulateCorrectNetwork(rng, { ...longRun, keepsConnections }, defect);
          const failing = checkedNames.filter(
            (name) => judgeHistory(history, name).verdict === 'fail',
          );
          expect(failing).toEqual([defects[defect]]);
        },
      ),
    );
  });
});

describe('a verdict', () => {
  const anyNetwork = fc.record({
    rng: fc.nat(),
    keepsConnections: fc.boolean(),
    defect: fc.option(anyDefect, { nil: undefined }),
  });
  const simulate = ({
    rng,
    keepsConnections,
    defect,
  }: {
    rng: number;
    keepsConnections: boolean;
    defect?: Defect | undefined;
  }) => simulateCorrectNetwork(rng, { ...longRun, keepsConnections }, defect).history;

  test('does not depend on when the run began', async () => {
    await fc.assert(
      fc.property(anyNetwork, fc.integer({ min: 1, max: 1_000_000 }), (network, ms) => {
        const history = simulate(network);
        expect(verdicts(shiftTime(history, ms), ms)).toEqual(verdicts(history));
      }),
    );
  });

  test('does not change with unrelated events', async () => {
    const noise = (atMs: number, connection: number): RunEvent[] => [
      { atMs, kind: 'load', node: 'peer 2', share: 0.01, waitedMs: 0, overMs: 1_000 },
      { atMs, kind: 'dialed', connection, from: 'lab', to: 'seed 1' },
      {
        atMs,
        kind: 'said',
        connection,
        from: 'seed 1',
        to: 'seed 2',
        text: 'hello',
        message: { kind: 'other' },
      },
      { atMs, kind: 'hung-up', connection, from: 'lab', to: 'seed 1' },
    ];
    await fc.assert(
      fc.property(anyNetwork, fc.integer({ min: 1, max: 40 }), (network, every) => {
        const history = simulate(network);
        const events = history.events.flatMap((event, index) =>
          index % every === 0 ? [event, ...noise(event.atMs, 1e7 + index)] : [event],
        );
        const { 'stays-calm': _, ...expected } = verdicts(history);
        expect(verdicts({ ...history, events })).toMatchObject(expected);
      }),
    );
  });

  test('is the same for a growing history as for a complete one', async () => {
    await fc.assert(
      fc.property(anyNetwork, fc.integer({ min: 500, max: 5_000 }), (network, step) => {
        const history = simulate(network);
        const events: RunEvent[] = [];
        for (let from = 0; from < history.events.length; from += step) {
          events.push(...history.events.slice(from, from + step));
          verdicts({ ...history, events });
        }
        expect(verdicts({ ...history, events })).toEqual(verdicts(history));
      }),
    );
  });
});
