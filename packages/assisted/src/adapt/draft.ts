/**
 * Writes the adapter of a program from what the lab has seen: only what differs from the defaults,
 * with the verdict on it at the top, and at the end the messages that were not understood.
 */
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { pluralize } from '@hearsay/common/pluralize';
import { Document, Scalar, visit } from 'yaml';
import { adapterSchema } from '../adapters/adapter.js';
import { dialectSchema, type MessageKind, messageKinds } from '../adapters/dialect.js';
import { MessageCodec } from '../adapters/message-codec.js';
import { routeOf } from '../values/kinds.js';
import type { StartKeys } from './find-start.js';
import { absenceOf, type Fit, fitLines, fitOf, type Misfit } from './fit.js';
import { type LearnedLine, type LearnedLog, learnLog } from './learn-lines.js';
import { type LearnedMessages, learnMessages } from './learn-messages.js';
import { folderMark } from './lines-written.js';
import { measureReadiness, measureTiming } from './measure-timing.js';
import { doubtfulKinds, withoutTemplate } from './message-fit.js';
import { exampleOf, templatesOf } from './message-template.js';
import type { Observation } from './observation.js';

export interface Draft {
  readonly yaml: string;
  readonly fit: Fit;
}

const classic = dialectSchema.parse(undefined);
const usualConfig = adapterSchema.shape.config.parse(undefined);

const unseenMessages: Misfit = {
  part: 'start',
  line: 'The peers share a file, so the grader cannot see their messages. Add log templates.',
};

const blindPings = (['liveness-request', 'dead-node'] as const).map((part) => ({
  part,
  line: 'The peers ping an IP that all nodes share. Use `own-ips`, and give each node its `{ip}`.',
}));

const unknownMax = 12;
const exampleCharactersMax = 100;

/** @param others what the lab has found outside of the watched run. */
export function draftAdapter(
  start: StartKeys,
  observation: Observation,
  others: readonly Misfit[] = [],
): Draft {
  const messages = learnMessages(observation);
  const dialect = draftDialect(messages);
  const codec = new MessageCodec(dialectSchema.parse(dialect.templates));
  const logs = {
    seed: learnLog('seed', observation, messages, codec),
    peer: learnLog('peer', observation, messages, codec),
  };
  const unknown = messages.wordings.filter(({ kind }) => kind === undefined);
  const absences = messageKinds.flatMap((part) => {
    const text = unknown.find(({ route }) => route === routeOf(part))?.messages[0].text;
    return messages.groups.has(part)
      ? []
      : absenceOf(part, observation.pinged.length > 0, text && shorten(text));
  });
  const arePingsBlind = observation.pinged.some((whom) => !observation.nodes.has(whom));
  const misfits =
    start.relayed === false
      ? [unseenMessages]
      : [...(arePingsBlind ? blindPings : []), ...absences];
  const fit = fitOf([...misfits, ...logs.seed.misfits, ...logs.peer.misfits, ...others]);
  const notUnderstood = unknown
    .filter((one) => one.messages.length > 2)
    .map(
      ({ route, messages: all }) =>
        `${pluralize(all.length, 'message')} ${route.replace(' ', ' → ')}: ${all[0].text}`,
    );
  const examples = [...messages.groups].map(([kind, all]) => [kind, exampleOf(all)]);
  const { name, build, seed, peer, config = {}, ...settings } = start;
  const lines = [
    ...fitLines(fit, fit.lines.length).map((line) => `# ${line}`),
    '# Drafted by `lab adapt` from a run of the program. docs/guides/adapters.md explains how to',
    '# correct it.',
    ...(fit.verdict === 'not-fit'
      ? ['not-fit: true # Delete this line after the correction.']
      : []),
    ...entries({ name, build }),
    ...entries({ seed: { ...seed, ...logs.seed.keys }, peer: { ...peer, ...logs.peer.keys } }),
    ...entries({ config: withoutDefaults(config, usualConfig), ...settings }),
    ...entries(measureReadiness(messages, observation)),
    ...entries({ timing: measureTiming(messages, observation) }),
    ...dialect.doubtful.map((kind) => `# No template fits \`${kind}\`: it is read by its values.`),
    ...entries({ dialect: dialect.templates }),
    ...entries({ examples: Object.fromEntries(examples) }),
    ...entries({ lines: { seed: withExamples(logs.seed), peer: withExamples(logs.peer) } }),
    ...(notUnderstood.length === 0 ? [] : ['# Not understood:']),
    ...notUnderstood.slice(0, unknownMax).map((text) => `#   ${shorten(text)}`),
  ];
  return { yaml: `${lines.join('\n')}\n`, fit };
}

function withoutDefaults(values: object, defaults: Readonly<Record<string, unknown>>): object {
  return Object.fromEntries(Object.entries(values).filter(([key, one]) => one !== defaults[key]));
}

/** Top-level keys with their values, without those that are empty. Each value has one line. */
function entries(values: Readonly<Record<string, unknown>>): string[] {
  const filled = Object.entries(values).filter(([, value]) =>
    typeof value === 'object' ? Object.keys(value ?? {}).length > 0 : value !== undefined,
  );
  if (filled.length === 0) return [];
  const document = new Document(Object.fromEntries(filled));
  visit(document, {
    Scalar(_, scalar) {
      if (/\p{Cc}/u.test(String(scalar.value))) scalar.type = 'QUOTE_DOUBLE';
    },
  });
  const text = document.toString({
    lineWidth: 0,
    singleQuote: true,
    doubleQuotedMinMultiLineLength: Number.POSITIVE_INFINITY,
  });
  // The library leaves these control characters as they are.
  const inHex = (one: string): string => `\\x${one.charCodeAt(0).toString(16)}`;
  return text
    .replace(/[\x7f-\x9f]/g, inHex)
    .trimEnd()
    .split('\n');
}

function draftDialect(messages: LearnedMessages) {
  const { groups, framing } = messages;
  const texts = new Map(groups.entries().map(([kind, group]) => [kind, templatesOf(kind, group)]));
  for (const [kind, own] of texts) {
    if (own.every((text) => [classic[kind]].flat().includes(text))) texts.delete(kind);
  }
  // The lab must not wait for answers that the program never gives, or give them itself.
  const speaksAsClassic = groups.has('connect') && !texts.has('connect') && !texts.has('accepted');
  // A program that says all else as an object does not report a death in the classic words.
  const isObject = (kind: MessageKind): boolean => /^[[{]\W/.test(texts.get(kind)?.[0] ?? '');
  const isNeverSent = {
    ...{ connect: true, accepted: true, refused: !speaksAsClassic },
    'dead-node': isObject('register') && isObject('gossip'),
  };
  for (const kind of ['connect', 'accepted', 'refused', 'dead-node'] as const) {
    if (isNeverSent[kind] && groups.has('gossip') && !groups.has(kind)) texts.set(kind, []);
  }
  const templates: Record<string, unknown> = {
    ...Object.fromEntries([...texts].map(([kind, own]) => [kind, oneOrAll(own)])),
    ...withoutDefaults(framing, classic),
  };
  const doubtful = doubtfulKinds(templates, messages);
  for (const kind of doubtful) templates[kind] = withoutTemplate(kind);
  return { templates, doubtful };
}

/** The templates of each event, with a line that they match as a comment. */
function withExamples({ lines }: LearnedLog): object {
  const scalarOf = ({ template, example }: LearnedLine) =>
    Object.assign(new Scalar(template), { comment: ` ${shorten(example)}` });
  const events = [...Map.groupBy(lines, ({ event }) => event)];
  return Object.fromEntries(events.map(([event, all]) => [event, oneOrAll(all.map(scalarOf))]));
}

function oneOrAll(values: readonly unknown[]): unknown {
  return values.length === 1 ? values[0] : values;
}

function shorten(line: string): string {
  const text = escapeControlCharacters(line.replaceAll(folderMark, '…'));
  return text.length > exampleCharactersMax ? `${text.slice(0, exampleCharactersMax)}…` : text;
}
