/**
 * What a trial shows about each template of an adapter: what it matched, or what it should have.
 *
 * A template is only wrong if it had an occasion. A message is missed only if one between the same
 * nodes matched no template, and a log line only if the messages show what it is about.
 */

import type { NodeRole } from '@hearsay/common/address';
import { escapeCharacter, escapeControlCharacters } from '@hearsay/common/control-characters';
import {
  type LogEventName,
  type RunEvent,
  type RunEventOf,
  roleOf,
} from '@hearsay/grader/history/run-event';
import type { Adapter } from '../adapters/adapter.js';
import {
  type Dialect,
  dialectSchema,
  type MessageKind,
  messageKinds,
} from '../adapters/dialect.js';
import { findAddress } from '../adapters/partial-address.js';
import { compileTemplate } from '../adapters/template.js';
import { sharesFiles } from '../run/startup-addresses.js';
import { routeOf } from '../values/kinds.js';
import { absenceOf, type Misfit } from './fit.js';
import { type Sample, type Shape, shapesAmong, shapesLike } from './shapes.js';
import type { LogLine } from './written.js';

/** One template, or one kind of message, and what became of it. */
export interface Finding {
  /** `gossip`, `peer received`. */
  readonly what: string;
  readonly template: string;
  readonly state: 'matched' | 'missed' | 'no-occasion';
  /** What it matched first. */
  readonly seen: Sample | undefined;
  /** Of one that was missed: what might be meant, best first. */
  readonly near: readonly Shape[];
  /** The first of these differs only in spaces or control characters. */
  readonly isInvisible?: true;
}

/** Everything that a trial shows. */
export interface Findings {
  readonly messages: readonly Finding[];
  readonly lines: readonly Finding[];
  /** Messages that the dialect could not read. */
  readonly unread: readonly Shape[];
  /** Log lines that no template knows. */
  readonly unknown: readonly Shape[];
  /** The messages of the assignment that were never recognized. */
  readonly absent: readonly Misfit[];
}

type Said = RunEventOf<'said'>;

/** Shapes that are named for one template. */
const nearMax = 2;

/** Without these there is no such network. */
const necessary: ReadonlySet<MessageKind> = new Set(['register', 'list', 'gossip']);

/** The message on the wire after which an event is due in a log. */
const occasions: Partial<Record<LogEventName, MessageKind>> = {
  registered: 'register',
  removed: 'dead-node',
  'dead-heard': 'dead-node',
  list: 'list',
  union: 'list',
  neighbor: 'connect',
  made: 'gossip',
  received: 'gossip',
  'ml-entry': 'gossip',
  reported: 'dead-node',
};

const classic = dialectSchema.parse(undefined);

/** Looks at what was said and written. */
export function findingsOf(
  adapter: Adapter,
  facts: readonly RunEvent[],
  lines: readonly LogLine[],
): Findings {
  const said = facts.filter(
    (fact): fact is Said => fact.kind === 'said' && fact.from !== 'lab' && fact.to !== 'lab',
  );
  const kinds = new Set(said.map(({ message }) => message.kind));
  const unread = said.filter(({ message }) => message.kind === 'other');
  const hasWire = adapter.seed !== undefined && adapter.relayed && !adapter.encrypted;
  const pings = facts.some(({ kind }) => kind === 'pinged');
  const known = new Set<string>();
  const found = lineTemplates(adapter).map(({ role, event, template }) => {
    const ofRole = lines.filter((line) => line.role === role);
    const read = reader(template, 'within');
    const matched = ofRole.filter(({ text }) => read(text));
    for (const { where } of matched) known.add(where);
    return { role, event, template, seen: matched[0] };
  });
  const unknown = lines.filter(({ where }) => !known.has(where));
  return {
    messages: sharesFiles(adapter)
      ? answerFindings(said)
      : messageKinds.flatMap((kind) => messageFindings(kind, adapter.dialect, said, unread)),
    lines: found.map(({ role, event, template, seen }) => {
      const isFound = found.some((one) => one.role === role && one.event === event && one.seen);
      const occasion = occasions[event];
      const isDue = !isFound && occasion !== undefined && kinds.has(occasion);
      const near = unknown.filter((line) => line.role === role);
      return finding(`${role} ${event}`, template, seen, isDue ? near : undefined);
    }),
    unread: shapesAmong(unread.map(sampleOf)),
    unknown: shapesAmong(unknown),
    absent: hasWire
      ? messageKinds.flatMap((kind) => (kinds.has(kind) ? [] : absenceOf(kind, pings)))
      : [],
  };
}

/** The templates that should have matched, or match anything, and the messages that never came. */
export function misfitsOf({ messages, lines, absent }: Findings): Misfit[] {
  const missed = [...messages, ...lines].filter(({ state }) => state === 'missed');
  const misfits = missed.map(({ what, template, near: [nearest] }): Misfit => {
    const role = /^(?:seed|peer)(?= )/.exec(what)?.[0] as NodeRole | undefined;
    const part =
      role === undefined ? messageKinds.find((one) => one === what) : (`${role} log` as const);
    const hint = nearest && ` The nearest text is \`${withVisibleSpaces(nearest.first.text)}\`.`;
    const line = `The \`${what}\` template \`${withVisibleSpaces(template)}\` matched nothing.`;
    return { part: part ?? 'start', line: line + (hint ?? '') };
  });
  for (const { what, template } of messages) {
    const part = messageKinds.find((one) => one === what);
    if (part !== undefined && /^\W*\{\*\}\W*$/.test(template))
      misfits.push({ part, line: `The \`${what}\` template \`${template}\` matches any message.` });
  }
  return [...misfits, ...absent.filter((one) => !misfits.some(({ part }) => part === one.part))];
}

/** Escapes control characters, and the spaces that one cannot count. */
export function withVisibleSpaces(text: string): string {
  const escaped = (spaces: string): string => spaces.replace(/./g, escapeCharacter);
  return escapeControlCharacters(text).replace(/^ +| +$|(?<= ) {1,3}(?! )|[^\S ]/g, escaped);
}

/** Whether a template would match a text, if spaces and control characters made no difference. */
function differsInvisibly(template: string, text: string, where: 'whole' | 'within'): boolean {
  return ['', ' '].some((space) => {
    const plain = (one: string) => one.replace(/(?:\\u\{\w+\}|[\s\p{Cc}])+/gu, space).trim();
    return reader(plain(template), where)(plain(text));
  });
}

/** What answers each question where files are shared. */
const fileAnswers = {
  ping: 'pong',
  getpeerlist: 'peerlist',
  search: 'searchresult',
  getfile: 'filecontents',
} as const;

/**
 * The answers to a guest. They have no template that could be wrong; but a program that gives none
 * at all does not listen where it should.
 */
function answerFindings(said: readonly Said[]): Finding[] {
  const toGuests = said.filter(({ to }) => to.startsWith('guest'));
  return Object.entries(fileAnswers).map(([what, answer]) => {
    const seen = toGuests.find(
      ({ message }) => message.kind === 'files' && message.what === answer,
    );
    return finding(what, answer, seen && sampleOf(seen), toGuests.length > 0 ? undefined : []);
  });
}

function messageFindings(
  kind: MessageKind,
  dialect: Dialect,
  said: readonly Said[],
  unread: readonly Said[],
): Finding[] {
  const texts = [dialect[kind]].flat();
  const heard = said.filter(({ message }) => message.kind === kind);
  const near = unread.filter((fact) => wayOf(fact) === routeOf(kind)).map(sampleOf);
  const all = texts.map((template) => {
    const read = kind === 'list' ? () => true : reader(template, 'whole');
    const fitting = heard.filter(({ text }) => read(text));
    // The first list is empty, and shows little.
    const seen = fitting.find(({ text }) => /\d/.test(text)) ?? fitting[0];
    const one = finding(kind, template, seen && sampleOf(seen), heard[0] ? undefined : near);
    const isLikely = one.near.length > 0 && kind !== 'refused';
    if (one.state !== 'missed' || isLikely) return one;
    // Not every program has all messages; but there is no such network without some.
    if (!necessary.has(kind) || near.length === 0) return { ...one, state: 'no-occasion' as const };
    const named = shapesAmong(near.filter(({ text }) => findAddress(text) !== undefined));
    return { ...one, near: named.slice(0, nearMax) };
  });
  const [first] = heard;
  if (first !== undefined && all.every(({ seen }) => seen === undefined)) {
    // The lab knows some forms by itself, such as addresses in an object of Python's.
    all.unshift(finding(kind, '(known without a template)', sampleOf(first), undefined));
  }
  // A program uses one of the classic forms; the others are defaults.
  const isClassic = String(texts) === String([classic[kind]].flat());
  const shown = isClassic ? all.filter(({ seen }) => seen !== undefined) : all;
  // Nobody has to refuse anything in so small a network.
  return shown.length > 0 || (isClassic && kind === 'refused') ? shown : all.slice(0, 1);
}

/** @param near where a missed template is looked for; undefined if it need not match. */
function finding(
  what: string,
  template: string,
  seen: Sample | undefined,
  near: readonly Sample[] | undefined,
): Finding {
  if (seen !== undefined) return { what, template, state: 'matched', seen, near: [] };
  if (near === undefined) return { what, template, state: 'no-occasion', seen, near: [] };
  const shapes = shapesAmong(near);
  const where = what.includes(' ') ? 'within' : 'whole';
  const same = shapes.find(({ first }) => differsInvisibly(template, first.text, where));
  if (same) return { what, template, state: 'missed', seen, near: [same], isInvisible: true };
  const alike = shapesLike(`${template} ${what}`, shapes, nearMax);
  return { what, template, state: 'missed', seen, near: alike };
}

function sampleOf({ from, to, text }: Said): Sample {
  return { where: `${from} → ${to}`, text };
}

function wayOf({ from, to }: Said): string {
  return `${roleOf(from)} ${roleOf(to)}`;
}

function reader(template: string, where: 'whole' | 'within'): (text: string) => boolean {
  const compiled = compileTemplate(template, where);
  return (text) => compiled.ok && compiled.value.read(text) !== undefined;
}

function lineTemplates({ lines }: Adapter) {
  return (['seed', 'peer'] as const).flatMap((role) =>
    Object.entries(lines[role]).flatMap(([event, texts = []]) =>
      texts === 'never'
        ? []
        : texts.map((template) => ({ role, event: event as LogEventName, template })),
    ),
  );
}
