/**
 * Finds events in the log lines of a program, using the templates of its adapter. A line may
 * contain several. Addresses and sockets are replaced by node names. A line that no template knows
 * is an event too, which the judge reads by its values.
 *
 * Without a template, these lines count:
 * - `received`: it has the message, or a part that identifies it. The time and the sender must be
 *   in the rest of the line.
 * - `ml-entry`: it has a hash.
 * - `registered` and `list`: it names the peer that registered, or the listed peers.
 * - `reported` and `dead-heard`: it names the dead peer, with a word such as "dead" or "removed".
 */

import type { NodeRole } from '@hearsay/common/address';
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import {
  type LineSource,
  type LogEventName,
  type LoggedEvent,
  type NodeName,
  unknownLinesMax,
} from '@hearsay/grader/history/run-event';
import type { RunHistory } from '@hearsay/grader/history/run-history';
import { type Adapter, isLogPerNode } from './adapter.js';
import { type MessageCodec, messageIdOf } from './message-codec.js';
import { findAddress, findAddresses, type PartialAddress } from './partial-address.js';
import { compileChecked, type Fields, type Template } from './template.js';

/** An event keeps this much of its line, which is enough for a list of thirty peers. */
const textCharactersMax = 1_000;

export interface NodeNameLookup {
  nameOf(address: PartialAddress): NodeName | undefined;
  nameOfSocket(port: number, ip?: string): NodeName | undefined;
  /** A text with the nodes' own addresses in place of those at which its writer knows them. */
  withOwnAddresses(text: string): string;
}

type EventTemplates = ReadonlyMap<LogEventName, readonly Template[]>;

export class LogReader {
  private readonly templates: Readonly<Record<NodeRole, EventTemplates>>;
  private unknownLines = 0;

  constructor(
    adapter: Adapter,
    private readonly codec: MessageCodec,
    private readonly nodeNames: NodeNameLookup,
  ) {
    this.templates = {
      seed: compileEventTemplates(adapter.lines.seed),
      peer: compileEventTemplates(adapter.lines.peer),
    };
  }

  read(source: LineSource, text: string): LoggedEvent[] {
    const events: LoggedEvent[] = [];
    const ownText = this.nodeNames.withOwnAddresses(text);
    for (const [event, templates] of this.templates[source.role]) {
      for (const template of templates) {
        const fields = template.read(ownText);
        const node =
          fields?.node === undefined ? source.node : this.writerNamedIn(fields.node, source);
        if (fields === undefined || node === undefined) continue;
        // A template that is only `{message}` matches every line, so the text must be gossip.
        const isBare = fields.message?.trim() === ownText.trim();
        if (isBare && this.idOf(fields) === undefined) continue;
        events.push(this.createEvent({ ...source, node }, event, fields, text));
        break;
      }
    }
    return events.length === 0 ? this.readUnknown(source, text, ownText) : events;
  }

  private readUnknown({ node, file, line }: LineSource, raw: string, own: string): LoggedEvent[] {
    if (node === undefined || !/\w/.test(raw) || this.unknownLines >= unknownLinesMax) return [];
    this.unknownLines += 1;
    const [text, ownText] = [shorten(raw), shorten(own)];
    const ports: Record<string, NodeName> = {};
    for (const [digits] of ownText.matchAll(/(?<![\d.])\d{4,5}(?!\.?\d)/g)) {
      const port = Number(digits);
      const name =
        this.nodeNames.nameOf({ ip: '127.0.0.1', port }) ?? this.nodeNames.nameOfSocket(port);
      if (name !== undefined) ports[digits] = name;
    }
    const values = { ports, peers: [...new Set(Object.values(ports))] };
    const texts = { text, ...(ownText !== text && { ownText }) };
    return [{ kind: 'logged', node, event: 'other', file, line, ...texts, ...values }];
  }

  private createEvent(
    { node, file, line }: LineSource & { readonly node: NodeName },
    event: LogEventName,
    fields: Fields,
    text: string,
  ): LoggedEvent {
    const about = fields.peer ?? addressText(fields.ip, fields.port);
    const { peers, clock } = fields;
    const from = fields.from ?? addressText(fields['from-ip'], fields['from-port']);
    const id = this.idOf(fields);
    return {
      kind: 'logged',
      node,
      event,
      file,
      line,
      text: shorten(text),
      ...(about === undefined ? {} : { about: this.nameIn(about) }),
      ...(peers === undefined ? {} : { peers: this.namesIn(peers) }),
      ...(id === undefined ? {} : { id }),
      ...(from === undefined ? {} : { from: this.senderIn(from) }),
      ...(clock === undefined ? {} : { time: clock }),
    };
  }

  /** `clock` is when the line was written, so it does not identify a message. */
  private idOf({ message, clock: _, ...fields }: Fields): string | undefined {
    if (message !== undefined) return this.codec.gossipId(message);
    const needed = fields.number === undefined ? fields.text : fields.time;
    return needed === undefined ? undefined : messageIdOf(fields);
  }

  /** Seeds and peers may share a log with similar lines. */
  private writerNamedIn(text: string, { node, role }: LineSource): NodeName | undefined {
    const name = this.nameIn(text);
    if (name.startsWith(role)) return name;
    return name.includes(':') ? node : undefined;
  }

  private nameIn(text: string): NodeName {
    const endpoint = findAddress(text);
    return (endpoint && this.nodeNames.nameOf(endpoint)) ?? text;
  }

  private namesIn(text: string): NodeName[] {
    return findAddresses(text).map((endpoint) => {
      const { start, end } = endpoint;
      return this.nodeNames.nameOf(endpoint) ?? text.slice(start, end);
    });
  }

  /** Programs may log the sender's address, or only its socket. */
  private senderIn(text: string): NodeName {
    const endpoint = findAddress(text);
    if (endpoint === undefined) return text;
    const { ip, port } = endpoint;
    const name = this.nodeNames.nameOf(endpoint);
    return name ?? (port === undefined ? undefined : this.nodeNames.nameOfSocket(port, ip)) ?? text;
  }
}

function shorten(text: string): string {
  return escapeControlCharacters(text.slice(0, textCharactersMax));
}

function addressText(ip: string | undefined, port: string | undefined): string | undefined {
  if (port === undefined) return ip;
  return `${ip ?? 'localhost'}:${port}`;
}

function compileEventTemplates(lines: Adapter['lines'][NodeRole]): EventTemplates {
  const templates = new Map<LogEventName, Template[]>();
  for (const [event, texts] of Object.entries(lines)) {
    if (texts === undefined || texts === 'never') continue;
    const compiled = texts.map((text) => compileChecked(text, 'within'));
    templates.set(event as LogEventName, compiled);
  }
  return templates;
}

/** The events an adapter can find, and those it says the program never logs. */
export function knownLogEvents({ lines, folder, ...programs }: Adapter): RunHistory['logs'] {
  const all = Object.entries({ ...lines.seed, ...lines.peer });
  const never = all
    .filter(([, texts]) => texts === 'never')
    .map(([event]) => event as LogEventName);
  // In a shared log, lines count only if they name their writer.
  const isPerNode = (role: NodeRole): boolean =>
    folder === 'own' || (programs[role]?.log ?? []).every(isLogPerNode);
  const found = (role: NodeRole): Set<LogEventName> => {
    const known = [...compileEventTemplates(lines[role])].filter(
      ([, templates]) => isPerNode(role) || templates.some(({ fields }) => fields.has('node')),
    );
    return new Set(known.map(([event]) => event));
  };
  const complete = new Set(
    (['seed', 'peer'] as const).filter(
      (role) => programs[role]?.['log-is-complete'] && isPerNode(role),
    ),
  );
  return { seed: found('seed'), peer: found('peer'), never: new Set(never), complete };
}
