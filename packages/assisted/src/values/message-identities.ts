/**
 * Two gossip messages without an exact time differ if their bytes differ, even if a template skips
 * the part in which they do. Each further message with the same fields gets a number behind its
 * time, such as `~2`. Log lines get the ID of the message that they quote.
 */
import type { MessageId, NodeName, RunEvent, RunEventOf } from '@hearsay/grader/history/run-event';

/** From the strictest: what stays the same from hop to hop. Peers may add ports, or any number. */
const comparisons: readonly ((text: string) => string)[] = [
  (text) => text.trim(),
  (text) => text.trim().replace(/(?<![\d.])\d{4,5}(?![\d.])/g, ''),
  (text) => text.trim().replace(/(?<![\w.-])[\d.]+(?![\w-])/g, ''),
];

type Line = RunEventOf<'logged'>;

interface Variant {
  readonly id: MessageId;
  readonly body: string;
  /** The first node that has sent it. */
  readonly sender: NodeName;
  readonly atMs: number;
  readonly receivers: Set<NodeName>;
}

/** A peer sends one message to all its neighbors within this time. */
const roundMs = 200;

export class MessageIdentities {
  private seen = 0;
  /** The texts that each node has received, by the node and the fields. */
  private received = new Map<string, string[]>();
  /** The number of forwarded copies, and of those that each comparison finds unchanged. */
  private forwards = { all: 0, unchanged: comparisons.map(() => 0) };
  private comparison = 0;
  /** By the ID that the templates have given them. */
  private variants = new Map<string, Variant[]>();
  private lines = new Map<string, Line[]>();

  /** @param guests the nodes of the lab, whose copies do not show what the program changes. */
  constructor(private readonly guests: ReadonlySet<NodeName>) {}

  /**
   * Reads the events that are new since the last call, or all again if older ones have changed.
   * Returns whether an older one has got another ID.
   */
  update(events: readonly RunEvent[], hasChanged: boolean): boolean {
    if (hasChanged) {
      this.received = new Map();
      this.forwards = { all: 0, unchanged: comparisons.map(() => 0) };
    }
    for (const event of events.slice(hasChanged ? 0 : this.seen)) this.countForward(event);
    const { all, unchanged } = this.forwards;
    const comparison = unchanged.findIndex((count) => count >= all / 2);
    const isAnew = hasChanged || comparison !== this.comparison;
    if (isAnew) [this.variants, this.lines] = [new Map(), new Map()];
    this.comparison = comparison;
    const touched = new Set(events.slice(isAnew ? 0 : this.seen).flatMap((one) => this.file(one)));
    this.seen = events.length;
    return [...touched].filter((key) => this.identifyLines(key)).length > 0 || isAnew;
  }

  private countForward(event: RunEvent): void {
    if (event.kind !== 'said' || event.message.kind !== 'gossip') return;
    const { from, to, text } = event;
    const fields = fieldsOf(event.message.id);
    const got = this.received.get(`${from} ${fields}`)?.slice(0, 8);
    this.received.getOrInsert(`${to} ${fields}`, []).push(text);
    if (got === undefined || this.guests.has(from)) return;
    this.forwards.all += 1;
    const isSame = got.includes(text);
    this.forwards.unchanged = comparisons.map((bodyOf, at) => {
      const isUnchanged = isSame || got.some((one) => bodyOf(one) === bodyOf(text));
      return (this.forwards.unchanged[at] ?? 0) + Number(isUnchanged);
    });
  }

  /** Returns the keys whose lines may now belong to another message. */
  private file(event: RunEvent): string[] {
    if (event.kind === 'logged' && event.id !== undefined) {
      this.lines.getOrInsert(fieldsOf(event.id), []).push(event);
      return [fieldsOf(event.id)];
    }
    if (event.kind !== 'said' || event.message.kind !== 'gossip') return [];
    const { id, receivers } = this.variantOf(event.message.id, event);
    receivers.add(event.to);
    Object.assign(event.message, { id });
    return [fieldsOf(id)];
  }

  private variantOf(id: MessageId, copy: RunEventOf<'said'>): Variant {
    const { text, from: sender, to, atMs } = copy;
    const fields = fieldsOf(id);
    const body = comparisons[this.comparison]?.(text) ?? '';
    const known = this.variants.get(fields) ?? [];
    const [first] = known;
    // A peer that sends another's message with other bytes has changed it, and not made a new one.
    const isForeign = /^\S+ (?:\S+ )?\d{4,5} \d/.test(fields) && first?.sender !== sender;
    const hasExactTime = /^\S*(?:\d{10}|:\d\d)\.\d*[1-9]/.test(fields);
    // Each neighbor may get other bytes, such as its own address or a signature.
    const isSameRound = (one: Variant): boolean =>
      one.sender === sender && !one.receivers.has(to) && atMs - one.atMs <= roundMs;
    const found =
      known.find((one) => one.body === body) ??
      (isForeign || hasExactTime ? first : known.find(isSameRound));
    if (found !== undefined) return found;
    const own = first === undefined ? fields : fields.replace(/^\S*/, `$&~${known.length + 1}`);
    const variant = { id: own, body, sender, atMs, receivers: new Set<NodeName>() };
    this.variants.getOrInsert(fields, []).push(variant);
    return variant;
  }

  /** If a line does not show which of several messages it means, each line takes the next one. */
  private identifyLines(fields: MessageId): boolean {
    const variants = this.variants.get(fields) ?? [];
    const used = new Set<string>();
    const changed = (this.lines.get(fields) ?? []).filter((line) => {
      const words = variants.length > 1 ? wordsOf(line.text) : [];
      const rate = ({ id, body, sender }: Variant): number =>
        4 * wordsOf(body).filter((word) => words.includes(word)).length +
        2 * Number((sender === line.node) === (line.event === 'made')) +
        Number(!used.has(`${line.node} ${line.event} ${id}`));
      const id = variants.toSorted((a, b) => rate(b) - rate(a))[0]?.id ?? fields;
      used.add(`${line.node} ${line.event} ${id}`);
      return id !== line.id && Object.assign(line, { id });
    });
    return changed.length > 0;
  }
}

/** The ID that the templates have given a message. */
function fieldsOf(id: MessageId): MessageId {
  return id.replace(/^(\S*)~\d+(?= |$)/, '$1');
}

function wordsOf(text: string): string[] {
  return text.match(/\w+/g) ?? [];
}
