/**
 * Runs with file sharing: all files arrive, and deliberate defects are found.
 *
 * @module-tag slow
 */

import { type Fault, type PlanInput, parsePlan } from '@hearsay/simulator/plans/plan';
import { breachLines, type Property } from '@hearsay/simulator/properties/properties';
import { runOutcomeOf } from '@hearsay/simulator/run-outcome';
import { SimulationRun } from '@hearsay/simulator/simulation-run';
import { describe, expect, test } from 'vitest';

/** Short intervals for short runs, and files of up to sixty blocks. */
const quick = { gossipIntervalMs: 1_000, livenessIntervalMs: 1_000, statusIntervalMs: 1_000 };
const files: NonNullable<PlanInput['files']> = {
  count: 4,
  bytes: [0, 60_000],
  fetchIntervalMs: 300,
};

function runOf(input: PlanInput): SimulationRun {
  return new SimulationRun(parsePlan({ forMs: 20_000, peers: 8, peer: quick, files, ...input }));
}

function play(input: PlanInput, run = runOf(input)): SimulationRun {
  while (!run.isOver) run.advance(1_000);
  return run;
}

const breachesOf = (run: SimulationRun) => run.breaches.flatMap(breachLines);

describe.each<PlanInput>([
  {},
  { overlay: 'mesh', transport: 'tls' },
  { transport: 'udp' },
  { files: { ...files, areFar: false } },
])('peers of %j', (shape) => {
  test('fetch every file with 20 % packet loss, duplicates and reordering', () => {
    const network = { loss: 0.2, duplication: 0.1, reordering: 0.2, lateMs: 80 };
    const [run, same] = [play({ ...shape, network }), play({ ...shape, network })];
    expect(breachesOf(run)).toEqual([]);
    const { traceHash, files: fileOutcome } = runOutcomeOf(run);
    expect(fileOutcome).toMatchObject({ count: 4, fetched: 4 * 7 });
    expect(runOutcomeOf(same).traceHash).toBe(traceHash);
  });

  test('fetch the missing files after cuts, crashes and forged requests', () => {
    const [at, forMs] = [{ atMs: 2_000 }, 12_000];
    const halves = { from: ['peer 1', 'peer 2', 'peer 3'], to: ['peer 4', 'peer 5', 'peer 6'] };
    const faults: Fault[] = [
      { kind: 'cut', ...at, forMs, ...halves, isOneWay: false },
      { kind: 'crash', ...at, forMs, node: 'peer 2', death: 'silent', keepsState: false },
      { kind: 'stop', ...at, forMs, node: 'peer 4' },
      { kind: 'forge', atMs: 3_000, node: 'peer 1' },
      { kind: 'forge', atMs: 3_200, node: 'peer 5' },
    ];
    expect(breachesOf(play({ ...shape, faults }))).toEqual([]);
  });
});

test('if two files have the same name, each peer gets one of them, never a mixture', () => {
  const run = play({ network: { loss: 0.1 }, files: { ...files, versions: 2 } });
  expect(breachesOf(run)).toEqual([]);
  expect(runOutcomeOf(run).files?.fetched).toBeGreaterThan(4 * 5);
});

test('in a large mesh, all peers find the files of the last one that joined', () => {
  const peer = { gossipCount: 1 };
  const many = { count: 30, bytes: 100, fetchIntervalMs: 1_000 };
  const size = { peers: 32, joinMs: 15_000 };
  const run = play({ overlay: 'mesh', ...size, peer, files: many });
  expect(breachesOf(run)).toEqual([]);
  expect(runOutcomeOf(run).files?.fetched).toBeGreaterThan(15);
});

/** The internal parts of a peer that tests replace. */
interface Parts {
  readonly files: {
    readonly fileServer: {
      handleRequest: () => void;
      readonly tokens: { isValid: () => boolean };
    };
    readonly searches: {
      forward(id: string, search: object, hops: number, from: object | undefined): void;
    };
  };
}

/** Runs a network in which all peers have the same defect. */
function broken(breaking: (parts: Parts) => void, input: PlanInput = {}): Set<Property> {
  const run = runOf(input);
  run.advance(100);
  for (const { instance } of run.cluster.peers)
    breaking(instance?.node.variants as unknown as Parts);
  return new Set(play(input, run).breaches.map(({ property }) => property));
}

describe('a defect is found', () => {
  const forge: Fault = { kind: 'forge', atMs: 10_000, node: 'peer 1' };
  const oneEach = { ...files, count: 20, bytes: 5_000 };

  test('no-flood: a peer that accepts every token', () => {
    const trustEveryToken = ({ files: { fileServer } }: Parts): void => {
      fileServer.tokens.isValid = () => true;
    };
    const input = { files: oneEach, faults: [forge] };
    expect(broken(() => {}, input)).toEqual(new Set());
    expect(broken(trustEveryToken, input)).toEqual(new Set(['no-flood']));
  });

  test.each([
    ['does not count hops', 1, 1],
    ['forwards it twice', 0, 2],
  ])('search-once: a peer that %s', (_, more, times) => {
    const found = broken(({ files: { searches } }) => {
      const forward = searches.forward.bind(searches);
      searches.forward = (id, search, hops, from) => {
        for (let n = 0; n < times; n += 1) forward(id, search, from ? hops + more : hops, from);
      };
    });
    expect(found).toEqual(new Set(['search-once']));
  });

  test('file-arrives: a peer that sends no files', () => {
    const sendNothing = ({ files: { fileServer } }: Parts): void => {
      fileServer.handleRequest = () => {};
    };
    // The run waits five virtual minutes for the file, so the network is small.
    const input = { peers: 3, files: { ...files, count: 1 } };
    expect(broken(() => {}, input)).toEqual(new Set());
    expect(broken(sendNothing, input)).toEqual(new Set(['file-arrives']));
  });

  test('file-as-given: a folder that returns wrong bytes', () => {
    const run = runOf({});
    for (const { folder: store } of run.cluster.peers) {
      if (store !== undefined) store.read = (_, _offset, length) => new Uint8Array(length);
    }
    run.advance(15_000);
    expect(new Set(run.breaches.map(({ property }) => property))).toEqual(
      new Set(['file-as-given']),
    );
  });
});

test('a plan with forged file requests but no files is rejected', () => {
  const faults: Fault[] = [{ kind: 'forge', atMs: 1, node: 'peer 1' }];
  expect(() => parsePlan({ faults })).toThrow('needs `files`');
});
