/**
 * Judges a history line by line, and forgets what is settled, so that a run can have any length.
 *
 * A message or a write is *safe* if its author still runs, has flushed it, or has closed without a
 * warning. A subscriber is *owed* the messages on its topics that were published after its start.
 * At the end of a round, it must have each of them that is safe, or that a running member has.
 * `RoomChecker` judges the subscriptions that change.
 */
import {
  type Gap,
  type Line,
  type Maps,
  rooms,
  topicOf,
  topics,
  type Violation,
} from './history.js';
import { RoomChecker } from './room-checker.js';

/** A gap may count messages from this long before the start, which authors can only estimate. */
const startSlackMs = 10_000;
/** For this long, the kernel may still deliver what a process has sent before its end. */
const lingerMs = 120_000;
/** A message to or from a busy member may need three stretches, and more on a slow machine. */
const stretchesMax = 6;

type Act = { author: Member; line: number; at: number };
type Message = Act & { number: number };
type Write = Act & { key: string; value: string | undefined };

class Member {
  isRunning = true;
  wasWarned = false;
  startLine = Number.POSITIVE_INFINITY;
  handoverLine = 0;
  published = 0;
  /** The messages on its topics that it has not got, by author and number. */
  readonly lacking = new Map<string, Message>();
  /** The number that follows its last message of each author. */
  readonly next = new Map<string, number>();
  gaps: Gap[] = [];
  maps: Maps | undefined;
  /** The lines at which its stretches of work have ended. */
  readonly workedLines: number[] = [];

  constructor(
    readonly name: string,
    readonly address: string,
    readonly topics: readonly string[],
  ) {}

  expect(message: Message): void {
    if (message.author !== this && this.topics.includes(topicOf(message.number)))
      this.lacking.set(idOf(message), message);
  }

  hasPassed({ author, number }: Message): boolean {
    return number < (this.next.get(author.name) ?? 0);
  }

  gapsFor(address: string): Gap[] {
    return this.gaps.filter((gap) => gap.unknown || gap.author === address);
  }
}

const idOf = ({ author, number }: Message) => `${author.name}#${number}`;
const isSafe = ({ author, line }: Act) => author.isRunning || line < author.handoverLine;
const authorOf = (gap: Gap) => gap.author;
const boundOf = (gap: Gap) => (gap.unknown ? Number.POSITIVE_INFINITY : gap.missed);
const sum = (numbers: number[]) => numbers.reduce((a, b) => a + b, 0);
const listed = (all: Message[]) => `${all.length} messages from ${all.map(idOf)[0]} on`;
const countOn = (topic: string, all: Message[]) =>
  all.filter(({ number }) => topicOf(number) === topic).length;

export class Checker {
  readonly violations: (Violation & { line: number })[] = [];
  readonly counts: Record<string, number> = {};
  private readonly members = new Map<string, Member>();
  /** The members that have run in this round. */
  private present: Member[] = [];
  private recent: Message[] = [];
  private writes: Write[] = [];
  private agreed: Maps = { entries: {}, ballast: 0 };
  private mayExpire = false;
  private line = 0;
  private roundLine = 0;
  private readonly rooms = new RoomChecker(this.report.bind(this), this.count.bind(this));

  add(fact: Line): void {
    this.line += 1;
    this.rooms.add(fact);
    if (fact.is === 'delivered') this.count(fact.is, fact.numbers.length);
    else this.count(fact.is, 'count' in fact ? fact.count : 1);
    if (fact.is === 'error') this.report({ rule: 'error', text: `${fact.by}: ${fact.text}` });
    else if (fact.is === 'overflow') this.mayExpire = true;
    else if (fact.is === 'ballast') this.agreed = { ...this.agreed, ballast: fact.count };
    else if (fact.is === 'settled') this.endRound(fact.at);
    else if (fact.is === 'starting') {
      const member = new Member(fact.by, fact.address, fact.topics);
      for (const one of this.recent) if (one.at > fact.at - startSlackMs) member.expect(one);
      this.members.set(fact.by, member);
      this.present.push(member);
    }
    const member = this.members.get(fact.by);
    if (member) this.follow(member, fact);
  }

  /** What would be wrong if the round ended now. */
  unsettled(): Violation[] {
    const ofMessages = this.present.flatMap((one) => [...this.checkMessages(one)]);
    return [...ofMessages, ...this.rooms.unsettled(), ...this.checkMaps()];
  }

  /** A run in which little has happened proves nothing. */
  demand(minimums: Readonly<Record<string, number>>): void {
    for (const [what, minimum] of Object.entries(minimums)) {
      const count = this.counts[what] ?? 0;
      if (count < minimum)
        this.report({ rule: 'too-little', text: `"${what}" counts ${count}, not ${minimum}` });
    }
  }

  private get running(): Member[] {
    return this.present.filter((member) => member.isRunning);
  }

  private count(what: string, more = 1): void {
    this.counts[what] = (this.counts[what] ?? 0) + more;
  }

  private report(...violations: Violation[]): void {
    for (const violation of violations) this.violations.push({ ...violation, line: this.line });
  }

  private follow(member: Member, fact: Line): void {
    const act = { author: member, line: this.line, at: fact.at };
    switch (fact.is) {
      case 'started':
        member.startLine = this.line;
        break;
      case 'publish':
        for (let left = fact.count; left > 0; left--) {
          const message = { ...act, number: member.published++ };
          this.recent.push(message);
          for (const subscriber of this.running) subscriber.expect(message);
        }
        break;
      case 'delivered':
        for (const number of fact.numbers) this.deliver(member, fact.author, number);
        break;
      case 'worked':
        member.workedLines.push(this.line);
        this.report(...this.checkWaiting(member));
        break;
      case 'gap':
        this.addGap(member, fact);
        break;
      case 'set':
      case 'delete':
        this.writes.push({ ...act, key: fact.key, value: fact.value });
        break;
      case 'ready':
        this.report(...this.checkEntries('ready', member, fact, []));
        break;
      case 'read':
        member.maps = fact;
        break;
      case 'closing':
      case 'warning':
        member.wasWarned = fact.is === 'warning';
        break;
      case 'flushed':
        member.handoverLine = this.line;
        this.rooms.handedOver(member.name);
        break;
      case 'closed':
      case 'killed':
        member.isRunning = false;
        if (fact.is === 'killed' || member.wasWarned) break;
        member.handoverLine = this.line;
        this.rooms.handedOver(member.name);
        this.count('closed-unwarned');
    }
  }

  /** The posts that an exact gap counts must not excuse the loss of other messages. */
  private addGap(member: Member, gap: Gap): void {
    const posts = sum(rooms.map((room) => gap.topics[room] ?? 0));
    if (posts > 0 && posts === gap.missed) return;
    member.gaps.push({ ...gap, missed: gap.missed - posts });
    if (gap.exact) this.count('exact-gap');
  }

  private isOwed(member: Member, { line }: Message): boolean {
    return line > Math.max(member.startLine, this.roundLine);
  }

  /** Counts the stretches of a busy member instead of the time, which depends on the machine. */
  private *checkWaiting(busy: Member): Iterable<Violation> {
    const sinceLine = busy.workedLines.at(-1 - stretchesMax) ?? 0;
    for (const member of this.running) {
      const starved = [...member.lacking.values()]
        .filter((one) => one.line < sinceLine && this.isOwed(member, one))
        .filter(({ author }) => member === busy || author === busy);
      if (starved.length === 0) continue;
      const text = `${member.name} lacks ${listed(starved)}`;
      yield { rule: 'starved', text: `${text}, after ${stretchesMax} stretches of ${busy.name}` };
    }
  }

  private deliver(member: Member, name: string, number: number): void {
    const author = this.members.get(name);
    const next = member.next.get(name) ?? 0;
    const got = `${member.name} got ${name}#${number}`;
    const previous = member.lacking.get(`${name}#${number - topics.length}`);
    if (!author || number >= author.published || !member.topics.includes(topicOf(number)))
      this.report({ rule: 'invented', text: `${got}, which was not published for it` });
    else if (number < next) this.report({ rule: 'order', text: `${got} after #${next - 1}` });
    else if (previous && this.isOwed(member, previous) && !member.gapsFor(author.address).length)
      this.report({ rule: 'lost', text: `${got} without #${previous.number} or a gap before it` });
    member.next.set(name, Math.max(next, number + 1));
    member.lacking.delete(`${name}#${number}`);
  }

  /** A gap names only an address, so all processes that have had that address count together. */
  private *checkMessages(member: Member): Iterable<Violation> {
    const all = [...member.lacking.values()];
    const addresses = [...all.map((one) => one.author.address), ...member.gaps.map(authorOf)];
    const exists = (one: Message) => isSafe(one) || this.running.some((m) => m.hasPassed(one));
    for (const address of new Set(addresses)) {
      const lacking = all.filter((one) => one.author.address === address);
      const due = lacking
        .filter((one) => this.isOwed(member, one))
        .filter((one) => (member.isRunning ? exists(one) : member.hasPassed(one)));
      const gaps = member.gapsFor(address);
      const exact = gaps.filter((gap) => gap.exact);
      const told = (topic: string) => sum(exact.map((gap) => gap.topics[topic] ?? 0));
      const untold = sum(topics.map((topic) => Math.max(0, countOn(topic, due) - told(topic))));
      const vague = sum(gaps.filter((gap) => !gap.exact).map(boundOf));
      const withGaps = `with the gaps ${JSON.stringify(gaps)}`;
      if (untold > vague || (!this.mayExpire && due.some(isSafe)))
        yield { rule: 'lost', text: `${member.name} lacks ${listed(due)}, ${withGaps}` };
      if (
        topics.some((topic) => told(topic) > countOn(topic, lacking)) ||
        sum(topics.map(told)) !== sum(exact.map(boundOf))
      )
        yield { rule: 'gap', text: `${member.name} lacks ${lacking.length} messages, ${withGaps}` };
    }
  }

  private *checkMaps(): Iterable<Violation> {
    const [first] = this.running;
    for (const member of this.running) {
      if (!member.maps) {
        yield { rule: 'maps', text: `${member.name} has not read its maps` };
        continue;
      }
      yield* this.checkEntries('maps', member, member.maps, this.writes.filter(isSafe));
      const [ours, theirs] = [member.maps.entries, first?.maps?.entries];
      const key = Object.keys({ ...ours, ...theirs }).find((one) => ours[one] !== theirs?.[one]);
      if (key) yield { rule: 'maps', text: `${member.name} and ${first?.name} differ in ${key}` };
    }
  }

  /**
   * A required write replaces the value of the last round, and the earlier writes of its author.
   * Among the writes of different authors in one round, any may win.
   */
  private *checkEntries(rule: 'ready' | 'maps', { name }: Member, maps: Maps, required: Write[]) {
    const { entries, ballast } = this.agreed;
    if (maps.ballast !== ballast)
      yield { rule, text: `${name} has ${maps.ballast} of the ${ballast} keys of the large map` };
    const keys = [...Object.keys({ ...entries, ...maps.entries }), ...required.map((w) => w.key)];
    const wrong = [...new Set(keys)].filter((key) => {
      const value = maps.entries[key];
      const newer = required.filter((write) => write.key === key);
      if (newer.length === 0 && value === entries[key]) return false;
      return this.writes
        .filter((write) => write.key === key && write.value === value)
        .every(({ author, line }) => newer.some((one) => one.author === author && one.line > line));
    });
    if (wrong.length > 0)
      yield { rule, text: `${name} has ${wrong.length} outdated keys, such as ${wrong[0]}` };
  }

  private endRound(at: number): void {
    this.report(...this.unsettled());
    this.agreed = { ...this.agreed, entries: this.running[0]?.maps?.entries ?? {} };
    const lingers = (act: Act) => act.at > at - lingerMs;
    for (const member of this.present) {
      for (const [id, one] of member.lacking) {
        const gaps = member.gapsFor(one.author.address);
        // A message that an exact gap has counted must not arrive in a later round.
        if (gaps.length > 0 && gaps.every((gap) => gap.exact) && isSafe(one))
          if (!member.hasPassed(one)) member.next.set(one.author.name, one.number + 1);
        if (!member.isRunning || member.hasPassed(one) || !lingers(one)) member.lacking.delete(id);
      }
      member.gaps = [];
      member.maps = undefined;
    }
    this.present = this.running;
    this.recent = this.recent.filter((one) => one.at > at - startSlackMs);
    this.writes = this.writes.filter((write) => !isSafe(write) && lingers(write));
    this.mayExpire = false;
    this.roundLine = this.line;
  }
}
