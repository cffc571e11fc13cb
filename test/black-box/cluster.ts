/** The members' processes, and the network between them. Each member has an IP of its own. */
import { type ChildProcess, execFileSync, fork } from 'node:child_process';
import { networkInterfaces } from 'node:os';
import type { Command, Setup } from './member.js';

function ip(lines: readonly string[]): void {
  const env = { PATH: `${process.env.PATH}:/usr/sbin:/sbin` };
  execFileSync('ip', ['-batch', '-'], { input: `${lines.join('\n')}\n`, env });
}

/** Table 9 leads to a bridge without ports, where packets vanish without an error. */
export function createNetwork(): void {
  if (Object.keys(networkInterfaces()).length > 0)
    throw new Error('This test changes routes, so it needs an empty network namespace.');
  ip([
    'link set lo up',
    'address add 10.0.0.1/8 dev lo',
    'link add void up arp off type bridge',
    'route add default dev void table 9',
    'rule add priority 2 table local',
    'rule delete priority 0',
  ]);
}

/** Drops all packets between two sides, until the returned function is called. */
export function cut(near: readonly Member[], far: readonly Member[]): () => void {
  const ways = near.flatMap(({ host: a }) =>
    far.flatMap(({ host: b }) => [`from ${a} to ${b}`, `from ${b} to ${a}`]),
  );
  const change = (verb: string) => ip(ways.map((way) => `rule ${verb} priority 1 ${way} table 9`));
  change('add');
  return () => change('delete');
}

export class Member {
  readonly name: string;
  readonly host: string;
  readonly child: ChildProcess;
  isEnding = false;

  constructor(
    setup: Setup,
    private readonly patienceMs: number,
  ) {
    this.name = setup.options.name;
    this.host = setup.options.host;
    this.child = fork('member.mjs', [JSON.stringify(setup)], { execArgv: ['--expose-gc'] });
  }

  /** Runs the commands without a pause between them. Rejects if the member crashes or hangs. */
  run(...commands: Command[]): Promise<void> {
    const { child } = this;
    const last = commands.at(-1);
    this.isEnding = last === 'close' || last === 'kill';
    return new Promise((resolve, reject) => {
      const finish = (problem?: string) => {
        clearTimeout(timer);
        child.removeAllListeners('message').removeAllListeners('exit');
        if (problem) reject(new Error(`${this.name} ${problem}, at: ${commands.join(', ')}`));
        else resolve();
      };
      const timer = setTimeout(finish, this.patienceMs, 'hangs');
      child.on('message', () => finish());
      child.on('exit', (code, signal) => {
        const isPlanned = this.isEnding && (last === 'kill' ? signal === 'SIGKILL' : code === 0);
        finish(isPlanned ? undefined : `has ended with ${signal ?? code}`);
      });
      child.send(commands, (error) => error && finish('has ended'));
    });
  }
}
