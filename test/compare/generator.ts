/**
 * Writes a program from a random seed: a few services, and an operator who starts, calls, restarts
 * and stops them. A program is JavaScript text, so the text that is printed is also what has run.
 * run.ts defines the operator's functions.
 */
import { type Application, ServiceWriter } from './services.js';
import { type Lines, Writer } from './writer.js';

const seedPort = 5001;
const portOf = (index: number) => 7001 + index;
/** The members get time for several attempts to find each other. */
const inspection = ['await sleep(30000);', 'inspect();'];

export function generateProgram(rng: number): string {
  const w = new Writer(`${rng}`);
  const app: Application = {
    names: ['alice', 'bob', 'carol', 'dave'].slice(0, w.pick([2, 2, 3, 3, 4])),
    topics: ['jobs', 'user:1', 'results'].slice(0, w.pick([1, 1, 2, 3])),
    usesRequests: w.chance(35),
    usesMaps: w.chance(40),
  };
  const hasSeed = w.chance(30);
  const hasFiles = app.usesMaps && w.chance(20);
  const findingOf = hasSeed ? () => [`seeds: ['127.0.0.1:${seedPort}'],`] : connections(w, app);
  const common = [
    ...(w.chance(85)
      ? ["profile: 'lan',"]
      : hasSeed
        ? []
        : ["profile: 'course',", "overlay: 'mesh',"]),
    ...(hasFiles ? ['dataDir,'] : []),
    'port,',
  ];
  const services = app.names.flatMap((name, index) =>
    new ServiceWriter(w, app, name).write([...common, ...findingOf(index)]),
  );
  const operator = new OperatorWriter(w, app, { hasSeed, mayKill: !hasFiles });
  return [...services, ...operator.write(), ''].join('\n');
}

/** Chooses how the members of a mesh find each other. */
function connections(w: Writer, { names }: Application): (index: number) => Lines {
  const all = names.map((_, index) => portOf(index));
  const portsOf = w.pick<(index: number) => number[]>([
    () => all,
    (index) => all.filter((port) => port !== portOf(index)),
    () => all.slice(0, 1),
    () => all.slice(0, 2),
    (index) => (index === 0 ? [] : all.slice(0, 1)),
    (index) => (index === 0 ? [] : [portOf(index - 1)]),
  ]);
  return (index) => (portsOf(index).length > 0 ? [`connect: [${portsOf(index).join(', ')}],`] : []);
}

class OperatorWriter {
  private newPorts = 0;
  /** The services that the statements so far have ended, and not started again. */
  private readonly down = new Set<string>();

  constructor(
    private readonly w: Writer,
    private readonly app: Application,
    /** The file lock of a killed peer would expire in real time, so such peers are not killed. */
    private readonly setting: { readonly hasSeed: boolean; readonly mayKill: boolean },
  ) {}

  write(): Lines {
    const { w, app, setting } = this;
    const starts = app.names.map((name, index) => `start(${name}, ${portOf(index)});`);
    if (setting.hasSeed) starts.unshift(`let seed = await createSeed({ port: ${seedPort} });`);
    const stops = w.shuffle(app.names).map((name) => `stop(${name})`);
    return [
      ...(w.chance(50) ? starts : w.shuffle(starts)).flatMap((start) => [
        start,
        ...w.maybe(60, w.sleep(10, 300, 2000, 8000)),
      ]),
      w.sleep(1000, 5000),
      ...w.several(1, 4, () => this.event()).flat(),
      w.sleep(5000, 15_000),
      ...app.names.map((name) => `call(${name});`),
      ...w.maybe(70, ...inspection),
      ...w.maybe(50, w.sleep(100, 1000)),
      ...(w.chance(50) ? stops.map((stop) => `await ${stop};`) : stops.map((stop) => `${stop};`)),
      'await sleep(30000);',
    ];
  }

  private event(): Lines {
    const { w, app, setting } = this;
    const name = w.pick(app.names);
    const call = () => [`call(${name});`];
    const restartSeed = () => [
      'await seed.close();',
      w.sleep(0, 3000),
      `seed = await createSeed({ port: ${seedPort} });`,
    ];
    const event = w.oneOf(
      call,
      call,
      call,
      () => this.restart(name),
      () => this.outage(),
      () => w.several(3, 8, () => this.churn()).flat(),
      () => w.several(3, 8, () => this.churn()).flat(),
      () => app.names.flatMap((one) => [...this.restart(one), w.sleep(300, 3000)]),
      setting.hasSeed ? restartSeed : call,
    );
    return [...event, ...w.maybe(80, w.sleep(50, 500, 3000))];
  }

  private restart(name: string): Lines {
    return [...this.end(name), ...this.downtime(), ...this.start(name)];
  }

  /** Several services end, in any order. They return in another order, and some of them do not. */
  private outage(): Lines {
    const { w, app } = this;
    const pause = () => w.maybe(60, w.sleep(100, 2000));
    const ending = w.shuffle(app.names).slice(w.below(app.names.length));
    return [
      ...ending.flatMap((name) => [...this.end(name), ...pause()]),
      ...this.downtime(),
      ...w
        .shuffle([...this.down])
        .flatMap((name) => (w.chance(65) ? [...this.start(name), ...pause()] : [])),
      ...w.maybe(50, ...inspection),
    ];
  }

  /** One service comes or goes, whatever the others do. At least one keeps running. */
  private churn(): Lines {
    const { w, app, down } = this;
    const running = app.names.filter((name) => !down.has(name));
    if (running.length > 1 && (down.size === 0 || w.chance(65)))
      return [...this.end(w.pick(running)), ...w.maybe(60, w.sleep(100, 2000))];
    const name = w.pick([...down]);
    return [...this.start(name), ...inspection, ...w.maybe(50, `call(${name});`)];
  }

  private end(name: string): Lines {
    if (this.down.has(name)) return [];
    this.down.add(name);
    return [this.setting.mayKill && this.w.chance(30) ? `kill(${name});` : `await stop(${name});`];
  }

  private downtime(): Lines {
    const { w, app } = this;
    return [
      ...w.maybe(30, `call(${w.pick(app.names)});`),
      ...w.maybe(70, w.sleep(100, 2000, 10_000, 40_000)),
    ];
  }

  private start(name: string): Lines {
    const { w, app } = this;
    this.down.delete(name);
    const port = w.chance(25) ? 7101 + this.newPorts++ : portOf(app.names.indexOf(name));
    return [`start(${name}, ${port});`];
  }
}
