/**
 * Sample reports: a network of three seeds and five peers that gossip, in which one peer is killed
 * and another suspended. Texts of programs are hostile.
 */

import * as fc from 'fast-check';
import { type Correction, type Grade, gradeOf } from '../../src/grade/grade.js';
import type { Rubric } from '../../src/grade/rubric.js';
import type { NodeName, RunEvent } from '../../src/history/run-event.js';
import type { Outcome, ScenarioReport } from '../../src/run/outcome.js';

/** Text of a hostile program: markup, closing marks, control characters, half a surrogate pair. */
export const hostileText =
  '</script><script>alert(1)</script><img src=x onerror=alert(2)>"\'`]]>--><!-- &amp; ' +
  '\u0000\u0007\u001b[2J\r\n\u202egnp.exe\u2028\ud800 {{7*7}}';

/** Such texts in any number, with any characters between them. */
export const hostileTexts = fc
  .array(
    fc.oneof(
      fc.constantFrom(']]>', '<![CDATA[', '</script>', '</failure>', '<img src=x onerror=a()>'),
      fc.constantFrom('&', '&lt;', '"', "'", '-->', '\u0000', '\ud800', '\uffff', '\r\n'),
      fc.integer({ min: 0, max: 0x10_ff_ff }).map((code) => String.fromCodePoint(code)),
    ),
    { maxLength: 12 },
  )
  .map((parts) => parts.join(''));

const seeds = ['seed 1', 'seed 2', 'seed 3'];
const peers = ['peer 1', 'peer 2', 'peer 3', 'peer 4', 'peer 5'];

interface RunOptions {
  readonly tookMs?: number;
  readonly killed?: NodeName;
  readonly stopped?: NodeName;
  /** Milliseconds between two messages of a peer. */
  readonly gossipMs?: number;
}

const endpoint = (name: NodeName): string => {
  const [role, number] = name.split(' ');
  return `127.0.0.1:${(role === 'seed' ? 5_000 : 6_000) + Number(number)}`;
};

/** The events of such a run. */
export function eventsOfRun({
  tookMs = 14_200,
  killed,
  stopped,
  gossipMs = 400,
}: RunOptions): RunEvent[] {
  const events: RunEvent[] = [];
  let connection = 0;
  const killedMs = killed === undefined ? tookMs : 5_000;
  const isQuiet = (node: NodeName, atMs: number): boolean =>
    (node === killed && atMs > killedMs) || (node === stopped && atMs > 4_000 && atMs < 8_000);
  for (const [index, node] of [...seeds, ...peers].entries()) {
    events.push({ atMs: index * 90, kind: 'started', node });
    events.push({ atMs: index * 90 + 80, kind: 'listening', node });
  }
  for (const [index, from] of peers.entries()) {
    for (const to of seeds.slice(index % 2, (index % 2) + 2)) {
      connection += 1;
      const atMs = 900 + index * 60;
      const address = endpoint(from);
      events.push({ atMs, kind: 'dialed', connection, from, to });
      const message = { kind: 'register', peer: from } as const;
      events.push({ atMs: atMs + 2, kind: 'said', connection, from, to, message, text: address });
      const list = { kind: 'list', peers: peers.slice(0, index) } as const;
      const text = peers
        .slice(0, index + 1)
        .map(endpoint)
        .join(',');
      events.push({
        atMs: atMs + 9,
        kind: 'said',
        connection,
        from: to,
        to: from,
        message: list,
        text,
      });
    }
  }
  for (let atMs = 1_500; atMs < tookMs; atMs += gossipMs) {
    for (const [index, from] of peers.entries()) {
      if (isQuiet(from, atMs)) continue;
      for (const step of [1, 2]) {
        const to = peers[(index + step) % peers.length] as NodeName;
        const id = `177000${atMs}.5 ${endpoint(from)} ${Math.round(atMs / gossipMs)}`;
        const message = { kind: 'gossip', id } as const;
        const at = { atMs: atMs + index * 7 + step, connection: 20 + index };
        events.push({ ...at, kind: 'said', from, to, message, text: id.replaceAll(' ', ':') });
      }
    }
  }
  if (killed !== undefined) {
    events.push({ atMs: killedMs, kind: 'ended', node: killed, asked: true, how: 'SIGKILL' });
    for (const [index, from] of peers.filter((peer) => peer !== killed).entries()) {
      const to = seeds[index % seeds.length] as NodeName;
      const text = `Dead Node:${endpoint(killed)}:1770000012.345:${endpoint(from)}`;
      const message = { kind: 'dead-node', dead: killed, by: from, lacks: undefined } as const;
      const atMs = killedMs + 2_600 + index * 130;
      events.push({ atMs, kind: 'said', connection: 17, from, to, message, text });
      const where = { file: `${to.replace(' ', '-')}/seedlog.txt`, line: 41 + index };
      events.push({
        atMs: atMs + 4,
        kind: 'logged',
        node: to,
        event: 'dead-heard',
        ...where,
        text,
      });
    }
  }
  if (stopped !== undefined) {
    events.push({ atMs: 4_000, kind: 'stopped', node: stopped });
    events.push({ atMs: 8_000, kind: 'continued', node: stopped });
  }
  return events.sort((a, b) => a.atMs - b.atMs);
}

/** An expectation that was met. */
export function outcome(name: Outcome['check'], more: Partial<Outcome> = {}): Outcome {
  return {
    name,
    check: name,
    rule: 'A8',
    points: 1,
    verdict: 'pass',
    saw: 'all did',
    evidence: [],
    expected: 'Each message reaches every living peer.',
    ...more,
  };
}

/** A complete report; `more` replaces some of its parts. */
export function report(id: string, more: Partial<ScenarioReport> = {}): ScenarioReport {
  return {
    id,
    title: 'Ten messages from each peer, at their times, reach everybody',
    about: undefined,
    outcomes: [outcome('gossip-count')],
    notes: [],
    events: eventsOfRun({}),
    factsLeftOut: 0,
    strain: { lagMs: 12, busy: 0.4, heldUp: 0.01 },
    tookMs: 14_200,
    folder: `runs/one/${id}`,
    beganWallMs: Date.UTC(2026, 1, 1, 9, 30),
    ...more,
  };
}

/** Three scenarios: one passes, one fails in two ways, one is unknown and contains hostile text. */
export function sampleReports(text = hostileText): ScenarioReport[] {
  const eventsWithDeath = eventsOfRun({ killed: 'peer 1' });
  const reports = eventsWithDeath.filter(({ kind }) => kind === 'said').filter(isDeadNode);
  const logLines = eventsWithDeath.filter(({ kind }) => kind === 'logged');
  const hostileEvents: RunEvent[] = [
    {
      atMs: 6_000,
      kind: 'logged',
      node: 'peer 4',
      event: 'received',
      text,
      file: `peer-4/${text}`,
      line: 7,
    },
    {
      atMs: 6_500,
      kind: 'said',
      connection: 9,
      from: 'peer 4',
      to: 'peer 5',
      message: { kind: 'other' },
      text,
    },
  ];
  return [
    report('gossip', {
      outcomes: [
        outcome('gossip-count', { rule: 'A7', expected: 'Each peer makes ten messages.' }),
        outcome('gossip-reaches-everyone'),
      ],
    }),
    report('killed-peer', {
      title: 'A peer that is killed is reported to the seeds, which remove it',
      about: 'The process is gone, and its connections break.\nThat is no reason to report it.',
      events: eventsWithDeath,
      outcomes: [
        outcome('reports-dead', { rule: 'A11', evidence: reports.slice(0, 3) }),
        outcome('three-misses-first', {
          rule: 'A11',
          verdict: 'fail',
          evidence: [...reports.slice(0, 1), ...logLines],
          expected: 'A node is reported only after three unanswered liveness requests.',
          saw: 'peer 2 reported peer 1 after one unanswered request, 2.6 s after it had died',
        }),
        outcome('removed', {
          rule: 'A12',
          verdict: 'fail',
          evidence: logLines.slice(0, 2),
          expected: 'The seeds remove a peer that was reported dead.',
          saw: 'seed 3 still lists peer 1, 7.0 s after the first report',
        }),
      ],
    }),
    report('stopped-peer', {
      title: `A peer that stands still ${text}`,
      about: text,
      events: [...eventsOfRun({ stopped: 'peer 3' }), ...hostileEvents].sort(
        (a, b) => a.atMs - b.atMs,
      ),
      notes: [`went on without \`removed\`: ${text}`],
      strain: { lagMs: 900, busy: 0.99, heldUp: 0.9 },
      outcomes: [
        outcome('receipts-logged', { verdict: 'unknown', saw: text, evidence: hostileEvents }),
        outcome('not-reported', { rule: 'A11' }),
      ],
    }),
  ];
}

function isDeadNode(event: RunEvent): boolean {
  return event.kind === 'said' && event.message.kind === 'dead-node';
}

export const rubric: Rubric = {
  title: 'Assignment of 2025',
  items: [
    {
      item: 'Each peer makes ten messages, and they reach everybody',
      points: 6,
      shownBy: ['gossip/gossip-count', 'gossip/gossip-reaches-everyone'],
    },
    {
      item: 'A peer that dies is reported to the seeds',
      points: 4,
      shownBy: ['killed-peer/reports-dead'],
    },
    {
      item: 'A neighbor is dead after three unanswered requests, not before',
      points: 2.1,
      shownBy: ['killed-peer/three-misses-first'],
    },
    {
      item: 'The seeds remove a peer that was reported dead',
      points: 4.2,
      shownBy: ['killed-peer/removed'],
    },
    {
      item: 'Each message is logged when it comes first',
      points: 3,
      shownBy: ['stopped-peer/receipts-logged'],
    },
    {
      item: 'A peer that only pauses is not reported',
      points: 2,
      shownBy: ['stopped-peer/not-reported', 'two-misses/not-reported'],
    },
    { item: 'Few peers have many neighbors', points: 0, shownBy: ['killed-peer/removed'] },
  ],
};

/** The grade of the three scenarios. */
export function sampleGrade(text?: string, corrections?: ReadonlyMap<string, Correction>): Grade {
  return gradeOf(text ?? 'team-07-gossip', rubric, sampleReports(text), corrections);
}

/** A grade with all points, though one expectation of its scenario was not met. */
export function gradeWithoutLoss(): Grade {
  const items = [{ item: 'A death is reported', points: 4, shownBy: ['killed-peer/reports-dead'] }];
  const reports = sampleReports().filter(({ id }) => id === 'killed-peer');
  return gradeOf('team-08', { ...rubric, items }, reports);
}
