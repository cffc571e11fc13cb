/**
 * Writes the statements of one service, in the forms that the manual shows and in the orders in
 * which people write them. process.ts defines the names that these statements use.
 */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are source code.
import { block, type Lines, type Writer } from './writer.js';

/** What all services of a program agree on. */
export interface Application {
  readonly names: readonly string[];
  readonly topics: readonly string[];
  readonly usesRequests: boolean;
  readonly usesMaps: boolean;
}

export class ServiceWriter {
  /** The statements that end each subscription so far. */
  private readonly endings: string[] = [];
  /** The variables that these statements use. */
  private readonly variables: string[] = [];

  constructor(
    private readonly w: Writer,
    private readonly app: Application,
    private readonly name: string,
  ) {}

  /** @param joining the options with which the peer finds the others. */
  write(joining: Lines): Lines {
    const { w, app } = this;
    const isReader = w.chance(75);
    const hasSignal = w.chance(15);
    const options = [...joining, ...this.options(isReader), ...(hasSignal ? ['signal,'] : [])];
    const setup = w.shuffle([
      ...(isReader ? w.several(1, 2, () => this.reader()) : []),
      ...(app.usesRequests && w.chance(80) ? [this.responder()] : []),
      ...(app.usesMaps ? [this.mapReader()] : []),
      ...w.several(0, 2, () => this.wait()),
      ...w.several(0, 1, () => this.extra()),
    ]);
    const calls = w.several(1, 3, () => this.action('${round}.')).flat();
    const onCall = block('onCall(async (round) => {', calls, '});');
    const work = w.several(0, 2, () => this.action('')).flat();
    const shutdown = this.shutdown();
    // A one-off job closes its peer after its work, whereas a server runs until it is stopped.
    const last = w.chance(15) ? shutdown : isReader && w.chance(25) ? this.lastLoop() : [];
    const body = [
      ...this.variables.map((variable) => `let ${variable};`),
      ...block('const peer = await createPeer({', options, '});'),
      ...(hasSignal ? [] : block('onStop(async () => {', shutdown, '});')),
      ...setup.flat(),
      ...onCall,
      ...work,
      ...last,
    ];
    const uses = (word: string) => body.some((line) => new RegExp(`\\b${word}\\b`).test(line));
    return block(`async function ${this.name}({ ${given.filter(uses).join(', ')} }) {`, body);
  }

  private options(isReader: boolean): Lines {
    const { w } = this;
    const topics = this.app.topics.filter(() => w.chance(70));
    const subscribes = isReader && topics.length > 0 && w.chance(50);
    if (subscribes) this.endings.push(...topics.map((topic) => `peer.unsubscribe('${topic}');`));
    return [
      ...(this.app.usesRequests || w.chance(70) ? [`name: '${this.name}',`] : []),
      ...w.maybe(40, "tags: { role: 'worker' },"),
      ...(subscribes ? [`topics: ['${topics.join("', '")}'],`] : []),
      ...w.maybe(isReader ? 10 : 0, "patterns: ['user:*'],"),
      ...w.maybe(15, 'history: true,'),
      ...w.maybe(15, 'echo: true,'),
      ...w.maybe(10, `queueSize: ${w.pick([16, 5000])},`),
    ];
  }

  private wait(): Lines {
    const { w, app } = this;
    return [
      w.pick([
        'await peer.ready();',
        'await peer.ready();',
        'await peer.ready({ members: 2 });',
        `await peer.ready({ members: ${app.names.length}, timeout: '30s' });`,
        "await peer.ready({ timeout: '10s', signal });",
        "await peer.setTags({ state: 'serving' });",
        'await null;',
        w.sleep(0, 50, 500, 3000),
      ]),
    ];
  }

  private extra(): Lines {
    const topic = this.w.pick(this.app.topics);
    return [
      this.w.pick([
        "peer.on('member-join', ({ name }) => see(`${name} join`));",
        "peer.on('member-left', ({ name }) => see(`${name} leave`));",
        "peer.watchOwner('report', (owner) => owner && see('an owner'), { tags: {} });",
        `peer.validate('${topic}', () => 'accept');`,
        `peer.validate('${topic}', () => sleep(20).then(() => 'accept'));`,
      ]),
    ];
  }

  // Reading

  private selector(): string {
    const { w } = this;
    if (w.chance(20)) return `{ pattern: '${w.pick(['*', 'user:*', 'j*'])}' }`;
    return `'${w.pick(this.app.topics)}'`;
  }

  private reader(): Lines {
    const { w } = this;
    return w.oneOf(
      () => this.handler(),
      () => this.handler(),
      () => [...this.subscription(), ...this.listener()],
      () => [...this.subscription(), ...this.backgroundLoop()],
      () => [...this.subscription(), ...this.backgroundLoop()],
    );
  }

  private subscription(selector = this.selector()): Lines {
    this.endings.push(`peer.unsubscribe(${selector});`);
    return [`peer.subscribe(${selector});`];
  }

  private handler(selector = this.selector()): Lines {
    const { w } = this;
    const [reader, stop] = [w.label('handler'), w.label('stop')];
    const options = w.pick(['', '', ', { concurrency: 1 }', ', { concurrency: 4 }']);
    const head = `${stop} = peer.subscribe(${selector}, async (message) => {`;
    this.variables.push(stop);
    this.endings.push(w.chance(70) ? `${stop}?.();` : `peer.unsubscribe(${selector});`);
    return block(head, this.handling(reader), `}${options});`);
  }

  private listener(): Lines {
    const { w } = this;
    const reader = w.label('listener');
    const events = `for await (const [message] of on(peer, 'message', { signal })) {`;
    return w.oneOf(
      () => [`peer.on('message', (message) => got('${reader}', message));`],
      () => [`peer.on('message', (message) => got('${reader}', message));`],
      () => [`peer.once('message', () => see('a first message'));`],
      () => this.background(block(events, this.handling(reader))),
    );
  }

  /** All loops of a peer share its messages, so they count as one reader. */
  private loop(source = 'peer', ...more: Lines): Lines {
    return block(`for await (const message of ${source}) {`, [...this.handling('loop'), ...more]);
  }

  private backgroundLoop(): Lines {
    const { w } = this;
    const iterator = w.label('iterator');
    const create = `const ${iterator} = peer[Symbol.asyncIterator]();`;
    const body = w.oneOf(
      () => this.loop(),
      () => this.loop(),
      () => [...this.wait(), ...this.loop()],
      () => [...this.loop('peer', 'break;'), ...this.wait(), ...this.loop()],
      () => [
        create,
        ...w.maybe(50, `got('loop', (await ${iterator}.next()).value);`),
        w.sleep(100, 3000, 10_000),
        ...this.loop(`{ [Symbol.asyncIterator]: () => ${iterator} }`),
      ],
    );
    return this.background([...body, "see('the end of a loop');"]);
  }

  private lastLoop(): Lines {
    return [...this.subscription(), ...this.loop(), "see('the end of the last loop');"];
  }

  private background(body: Lines): Lines {
    return block('background(async () => {', body, '});');
  }

  private handling(reader: string): Lines {
    const { w } = this;
    const forward = "peer.publish(`${me} did ${textOf(message)}`, { topic: 'results' })";
    // Any loop may get a message, so no loop does more with it than the others.
    const percent = reader === 'loop' ? 0 : 10;
    return [
      ...w.maybe(45, w.sleep(1, 20, 200, 1000)),
      `got('${reader}', message);`,
      ...w.maybe(percent, `if (message.topic === 'jobs') await ${forward}.catch(() => {});`),
    ];
  }

  private resubscription(): Lines {
    const { w } = this;
    if (this.endings.length === 0) return this.handler();
    const ending = w.pick(this.endings);
    const selector = /unsubscribe\((.+)\);/.exec(ending)?.[1] ?? this.selector();
    const again = () => (w.chance(50) ? this.subscription(selector) : this.handler(selector));
    return w.oneOf(
      () => [ending],
      () => [ending, ...again()],
      () => [...again(), ending],
      () => [ending, w.sleep(0, 100, 3000), ...again()],
    );
  }

  private responder(): Lines {
    const body = [...this.w.maybe(30, this.w.sleep(10, 500)), 'return `${text} done`;'];
    return block('peer.respond(async ({ text }) => {', body, '});');
  }

  private mapReader(): Lines {
    const map = "peer.map('state')";
    return this.w.oneOf(
      () => [`${map};`],
      () => [`await ${map}.ready();`, `seeEntries(${map});`],
      () => ['await peer.ready();', `seeEntries(${map});`],
      () => [`${map}.on('change', ({ key }) => see(\`a change of \${key}\`));`],
    );
  }

  // Acting

  /** @param round makes the texts unique if the statement runs more than once. */
  private action(round: string): Lines {
    const { w, app } = this;
    const publication = () => this.publication(round);
    return w.oneOf(
      publication,
      publication,
      publication,
      () => this.resubscription(),
      () => (w.chance(70) ? this.wait() : ['await peer.flush();']),
      ...(app.usesRequests ? [() => this.request(round), () => this.request(round)] : []),
      ...(app.usesMaps ? [() => this.mapWrite(round), () => this.mapWrite(round)] : []),
    );
  }

  private publication(round: string): Lines {
    const { w } = this;
    // The largest burst overfills a queue of the default size.
    const count = w.chance(1) ? 1100 : w.pick([1, 1, 3, 10, 40]);
    const text = `\`\${me} ${w.label('m')}.${round}\${n}\``;
    const large = count > 10 ? [] : [`${text}.padEnd(${w.pick([2000, 100_000])})`];
    const content = w.chance(80) ? text : w.pick([`Buffer.from(${text})`, ...large]);
    const options = [
      ...w.maybe(90, `topic: '${w.pick(this.app.topics)}'`),
      ...w.maybe(count > 10 ? 0 : 15, 'receipts: true'),
    ];
    const call = `peer.publish(${content}${options.length ? `, { ${options.join(', ')} }` : ''})`;
    const repeat = (...body: Lines) => block(`for (let n = 1; n <= ${count}; n++) {`, body);
    return w.oneOf(
      () => repeat(`await ${call};`),
      () => repeat(`${call}.catch(() => {});`),
      () => repeat(`await ${call};`, count > 40 ? w.sleep(1) : w.sleep(10, 100, 500)),
    );
  }

  private request(round: string): Lines {
    const { w, app } = this;
    const text = `\`\${me} ${round}${w.label('q')}\``;
    const member = w.pick(app.names.filter((name) => name !== this.name));
    const call = w.pick([
      `peer.request('${member}', ${text})`,
      `peer.request('${member}', ${text}, { timeout: '10s' })`,
      `peer.ask(${text})`,
      `peer.ask(${text}, { tags: { role: 'worker' } })`,
    ]);
    return [`await ${call}.catch(() => {});`];
  }

  private mapWrite(round: string): Lines {
    const { w } = this;
    const key = w.pick([`'${this.name}'`, `'${this.name}'`, "'shared'", 'me']);
    // Either writer of the shared key may win, so they all write the same value.
    const value = key === "'shared'" ? 'true' : `\`\${me} ${round}${w.label('v')}\``;
    return w.oneOf(
      () => [`await peer.map('state').set(${key}, ${value});`],
      () => [`await peer.map('state').set(${key}, ${value});`],
      () => [`await peer.map('state').set(${key}, ${value}, { ephemeral: true });`],
      () => [`await peer.map('state').delete(${key});`],
    );
  }

  private shutdown(): Lines {
    const { w } = this;
    return [
      ...w.maybe(35, ...this.endings),
      ...w.maybe(15, ...this.publication('')),
      ...w.maybe(15, w.sleep(100, 3000)),
      ...w.maybe(20, 'await peer.flush().catch(() => {});'),
      w.pick([
        'await peer.close();',
        'await peer.close();',
        "await peer.close({ timeout: '5s' });",
        'await peer[Symbol.asyncDispose]();',
      ]),
    ];
  }
}

/** The names that a service may take from its process. */
const given = [
  ...['me', 'port', 'dataDir', 'signal', 'createPeer', 'onCall', 'onStop'],
  ...['background', 'sleep', 'got', 'see', 'seeEntries'],
];
