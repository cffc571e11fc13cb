/**
 * Learns where a program writes, and templates for the few log lines that say more than the wire
 * does. The judge finds all other lines by their values. A template is kept only if the lines that
 * it matches in the watched run agree with the messages.
 */
import type { NodeRole } from '@hearsay/common/address';
import { type LogEventName, type NodeName, roleOf } from '@hearsay/grader/history/run-event';
import type { MessageKind } from '../adapters/dialect.js';
import type { MessageCodec } from '../adapters/message-codec.js';
import { findAddresses } from '../adapters/partial-address.js';
import { compileTemplate } from '../adapters/template.js';
import { type KnownValues, marksIn } from '../values/marks.js';
import type { Misfit } from './fit.js';
import type { LearnedMessages } from './learn-messages.js';
import { literal } from './message-template.js';
import type { Observation, ObservedLine } from './observation.js';

export interface LearnedLine {
  readonly event: LogEventName;
  readonly template: string;
  readonly example: string;
}

/** The log of one role. */
export interface LearnedLog {
  /** The keys of the adapter that say where the role writes. */
  readonly keys: { readonly log?: readonly string[]; readonly 'log-is-complete'?: true };
  readonly lines: readonly LearnedLine[];
  readonly misfits: readonly Misfit[];
}

/** What a template has read in a line. */
interface Reading {
  readonly writer: NodeName;
  readonly file: string;
  readonly nodes: readonly NodeName[];
  readonly message: string;
}

interface Facts {
  readonly killed: NodeName;
  readonly codec: MessageCodec;
  sent(kind: MessageKind): readonly { from: NodeName; to: NodeName; text: string }[];
}

interface Rule {
  readonly event: LogEventName;
  readonly role: NodeRole;
  readonly field: 'peer' | 'peers' | 'message';
  /** The template must have such a word, and the line none of `without`. */
  readonly words: RegExp;
  readonly without: RegExp;
  /** A template with such a word hides those without. */
  readonly preferred?: RegExp;
  agrees(readings: readonly Reading[], facts: Facts): boolean;
}

const rules: readonly Rule[] = [
  {
    ...{ event: 'removed', role: 'seed', field: 'peer' },
    words: /remov|delet|drop|taken off/i,
    without: /propos|voting|\bnot\b|n't|unsucc|already|request/i,
    preferred: /removed|deleted|dropped|taken off/i,
    agrees: (readings, { killed }) => readings.some(({ nodes }) => nodes[0] === killed),
  },
  {
    ...{ event: 'union', role: 'peer', field: 'peers' },
    words: /union|merge|combined|together|all (?:known )?peers/i,
    without: /neighbo|connect|select|chose/i,
    agrees: (readings, { sent }) =>
      readings.every(({ writer }) => sent('list').some(({ to }) => to === writer)),
  },
  {
    ...{ event: 'neighbor', role: 'peer', field: 'peer' },
    words: /neighbo|connect|accept|join|link|friend/i,
    without:
      /fail|\bnot?\b|lost|refus|reject|miss|dead|request|list|error|clos|skip|remov|disconn|attempt|trying|connecting/i,
    agrees(readings, { sent }) {
      const talks = (['connect', 'gossip', 'liveness-request'] as const).flatMap(sent);
      const links = new Set(talks.flatMap(({ from, to }) => [from + to, to + from]));
      const told = new Set(readings.map(({ writer, nodes, file }) => writer + nodes[0] + file));
      const real = readings.filter(({ writer, nodes }) => links.has(writer + nodes[0]));
      // A program may also log each of its short connections.
      return real.length > 0.7 * readings.length && readings.length < 1.5 * told.size;
    },
  },
  {
    ...{ event: 'made', role: 'peer', field: 'message' },
    words: /\b(?:generat|creat|made|originat|own|my|broadcast|sen[dt])\w*/i,
    without: /recei|duplicate|fail|error/i,
    preferred: /generat|creat|made|originat/i,
    agrees(readings, { sent, codec }) {
      const copies = Map.groupBy(sent('gossip'), ({ text }) => codec.gossipId(text));
      // A peer without neighbors sends its messages to no one.
      const known = readings.flatMap(({ writer, message }) => {
        const id = codec.gossipId(message);
        const all = id === undefined ? [] : copies.get(id);
        const first = all?.find(({ from, to }) => from === writer || to === writer);
        return all === undefined ? [] : [first?.from === writer];
      });
      return known.length * 2 > readings.length && known.every(Boolean);
    },
  },
];

/** A program has a few wordings for one event, and a flood has thousands. */
const templatesMax = 20;
const messagesMax = 2_000;

export function learnLog(
  role: NodeRole,
  observation: Observation,
  { groups }: LearnedMessages,
  codec: MessageCodec,
): LearnedLog {
  const { killed, nodes, beganWallMs, tookMs } = observation;
  const sent = (kind: MessageKind) => groups.get(kind)?.slice(0, messagesMax) ?? [];
  const facts: Facts = { killed, codec, sent };
  const known = { nodes, wallMs: beganWallMs + tookMs / 2 };
  const own = observation.lines.filter(({ node }) => roleOf(node) === role);
  const files = [...new Set([...own.map((line) => sourceOf(line, observation)), 'stdout'])];
  // The lab follows `*` only in the last part of a path.
  const unread = own.find((one) => one.isUnfinished || /\*.*\//.test(sourceOf(one, observation)));
  const line =
    `The grader cannot read all of \`${unread?.file}\` while a ${role} runs. ` +
    'The program may never flush that file.';
  return {
    keys: {
      ...(files.length > 1 && { log: files }),
      ...(unread === undefined && { 'log-is-complete': true }),
    },
    lines: rules.flatMap((rule) => (rule.role === role ? linesFor(rule, own, known, facts) : [])),
    misfits: unread === undefined ? [] : [{ part: `${role} log`, line }],
  };
}

/** The name of a log file for any node. */
function sourceOf({ node, file }: ObservedLine, { nodes, choosesPorts }: Observation): string {
  const own = choosesPorts && roleOf(node) === 'peer' ? '' : String(nodes.get(node)?.port);
  // One process may write the files of all seeds.
  const ports = new RegExp([...nodes.values()].map(({ port }) => port).join('|'), 'g');
  return file
    .replace(ports, (port) => (port === own ? '{port}' : '*'))
    .replace(/\d+(?:\.\d+){3}/g, '{ip}')
    .replace(/\d{2,}|\d(?!.*\/)/g, '*');
}

function linesFor(
  rule: Rule,
  lines: readonly ObservedLine[],
  known: KnownValues,
  facts: Facts,
): LearnedLine[] {
  const isCandidate = ({ text }: ObservedLine) => rule.words.test(text) && !rule.without.test(text);
  const shapes = Map.groupBy(lines.filter(isCandidate), ({ text }) => text.replace(/\d+/g, ''));
  const samples = [...shapes.values()]
    .slice(0, templatesMax)
    .flatMap((all) => [...all.slice(0, 2), ...all.slice(-2)]);
  const templates = new Set(samples.flatMap((one) => templatesIn(one, rule, known)));
  const taken = new Set<ObservedLine>();
  const learned = [...templates].slice(0, templatesMax).flatMap((template) => {
    const compiled = compileTemplate(template, 'within');
    const matched: ObservedLine[] = [];
    const readings = lines.flatMap((line) => {
      const fields = compiled.ok ? compiled.value.read(line.text) : undefined;
      if (fields === undefined) return [];
      matched.push(line);
      const marks = marksIn(fields.peer ?? fields.port ?? fields.peers ?? '', known);
      const nodes = marks.flatMap(({ node }) => node ?? []);
      return { writer: line.node, file: line.file, nodes, message: fields.message ?? '' };
    });
    const example = matched.find((line) => !taken.has(line))?.text;
    const isAboutSeed = readings.some(({ nodes }) => nodes.some((one) => roleOf(one) === 'seed'));
    if (example === undefined || isAboutSeed || !matched.every(isCandidate)) return [];
    if (!rule.agrees(readings, facts)) return [];
    for (const line of matched) taken.add(line);
    return { event: rule.event, template, example };
  });
  const preferred = learned.filter(({ template }) => rule.preferred?.test(template));
  return preferred.length > 0 ? preferred : learned;
}

/** A template for each place at which the rule's field may stand in a line. */
function templatesIn({ text, node }: ObservedLine, rule: Rule, known: KnownValues): string[] {
  const piecesOf = (part: string): string[] =>
    marksIn(part, known)
      .map((mark) => (mark.kind === 'words' ? literal(mark.text) : '{*}'))
      .join('')
      .split(/\{\*\}(?:\W*\{\*\})*/);
  const around = (start: number, field: string, end = text.length): string[] => {
    const [before, after] = [piecesOf(text.slice(0, start)), piecesOf(text.slice(end))];
    const hasWord = (piece: string): boolean => rule.words.test(piece);
    const from = before.findLastIndex(hasWord);
    const to = from < 0 ? after.findIndex(hasWord) : 0;
    if (to < 0) return [];
    const [head, tail] = [before.slice(from).join('{*}'), after.slice(0, to + 1).join('{*}')];
    const bare = field === 'peers' ? head.replace(/[[{(](?:["'][\w -]*["']|\W)*$/, '') : head;
    // An address includes the brackets and quotes around it.
    const [left, right] = [bare.replace(/[([]?["'/]?$/, ''), tail.replace(/^["']?[)\]]/, '')];
    return [`${left}{${field}}${right}`.replace(/^[^\w{]+|[^\w}]+$/g, '')];
  };
  if (rule.field === 'message') {
    // The message may begin with words of its own.
    const { index = 0, 0: word = '' } = rule.words.exec(text) ?? {};
    const [label = ''] = /^[A-Za-z _]*[:= ]+/.exec(text.slice(index + word.length)) ?? [];
    return [label, ' '].flatMap((more) => around(index + word.length + more.length, 'message'));
  }
  const addresses = findAddresses(text);
  let end = 0;
  const found = marksIn(text, known).flatMap((mark) => {
    const start = end;
    end += mark.text.length;
    if (mark.node === undefined || mark.node === node || roleOf(mark.node) === 'seed') return [];
    const address = addresses.find(({ portAt }) => portAt === start);
    if (rule.field === 'peers') return address === undefined ? [] : around(address.start, 'peers');
    return around(address?.start ?? start, address === undefined ? 'port' : 'peer', end);
  });
  // A list of peers tells of no single one.
  const isList = /[[{]\W*(?:\d+\.\d|localhost)/.test(text.slice(rule.words.exec(text)?.index));
  return rule.field === 'peers' ? found.slice(0, 1) : isList ? [] : found;
}
