/**
 * Machines for one test. Each is a network namespace on a common switch, with its own resolv.conf
 * and /etc/hosts. Debian's dnsmasq is their name server. Nothing leads out of these namespaces, and
 * they end with the test.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { scratchFolder } from '../kit/folders.js';
import { commands, Program } from '../kit/programs.js';

export const { hearsay } = commands;
export const ipAt = (host: number) => `10.9.0.${host}`;
export const ipv6At = (host: number) => `fd09::${host}`;

export type Family = 4 | 6;

/** The search domain of the machines, like that of a Kubernetes pod. */
const domain = 'shop.svc.cluster.local';
const toolEnv = { ...process.env, PATH: `${process.env.PATH}:/usr/sbin:/sbin` };

/** Why this machine cannot run such a test; undefined if it can. */
export function whyNoHosts(): string | undefined {
  const fails = (...[program = '', ...words]: string[]) =>
    spawnSync(program, words, { env: toolEnv }).status !== 0;
  if (fails('dnsmasq', '--version')) return 'dnsmasq is not installed';
  if (fails('unshare', '-nm', 'ip', 'link', 'add', 'switch', 'type', 'bridge'))
    return 'network namespaces need Linux, root and the program ip';
  return undefined;
}

/** One machine. Its interface is `eth0`, and the switch calls the other end `hostN`. */
export class Host {
  private constructor(
    readonly pid: string,
    readonly folder: string,
  ) {}

  static async create(folder: string): Promise<Host> {
    mkdirSync(folder, { mode: 0o700 });
    // The namespaces last as long as `cat`, which also ends if the test's process is killed.
    const holder = new Program(['unshare', '-nm', 'sh', '-c', 'echo ready; exec cat'], {
      env: toolEnv,
    });
    await holder.printed();
    const host = new Host(String(holder.child.pid), folder);
    host.sh('ip link set lo up');
    return host;
  }

  /** Runs shell commands on this machine, and throws if one fails. */
  sh(script: string): string {
    const [program = '', ...words] = this.inside(['sh', '-ec', script]);
    return execFileSync(program, words, { env: toolEnv, encoding: 'utf8' });
  }

  start(words: readonly string[], env: NodeJS.ProcessEnv = {}): Program {
    return new Program(this.inside(words), {
      env: { ...toolEnv, HEARSAY_CONTROL_DIR: this.folder, ...env },
    });
  }

  private inside(words: readonly string[]): string[] {
    const enter = ['nsenter', '-t', this.pid, '-n', '-m', `--wd=${this.folder}`];
    // The kernel ends the program if the test's process is killed.
    return [...enter, 'setpriv', '--pdeathsig=KILL', ...words];
  }
}

function addIps(families: readonly Family[], host: number, device: string): string {
  const ips = { 4: `${ipAt(host)}/24`, 6: `${ipv6At(host)}/64 nodad` };
  const commands = families.map((family) => `ip addr add ${ips[family]} dev ${device}`);
  // The check for duplicate IPv6 addresses would delay the first packets for seconds.
  if (families.includes(6)) commands.push(`echo 0 > /proc/sys/net/ipv6/conf/${device}/accept_dad`);
  return commands.join('; ');
}

export class Lan {
  private readonly names = new Map<string, readonly string[]>();

  /** @param hub has the bridge `switch`, and the name server at host number 1. */
  private constructor(
    readonly folder: string,
    readonly hub: Host,
    readonly nameServer: Program,
    private readonly families: readonly Family[],
  ) {}

  /** @param families those of each machine. The name server uses the first. */
  static async create(families: readonly Family[] = [4]): Promise<Lan> {
    const folder = scratchFolder();
    const write = (name: string, text: string) => writeFileSync(join(folder, name), text);
    const serverIp = families[0] === 4 ? ipAt(1) : ipv6At(1);
    write('resolv.conf', `nameserver ${serverIp}\nsearch ${domain}\noptions ndots:5\n`);
    write('hosts', '127.0.0.1 localhost\n');
    write('records', '');
    const hub = await Host.create(join(folder, 'hub'));
    hub.sh(`ip link add switch type bridge; ${addIps(families, 1, 'switch')}`);
    hub.sh('ip link set switch up');
    const nameServer = hub.start([
      ...['dnsmasq', '--no-daemon', '--conf-file=/dev/null', '--no-resolv', '--no-hosts'],
      ...['--local=/#/', `--addn-hosts=${join(folder, 'records')}`],
    ]);
    await nameServer.printed(/./, 'stderr');
    return new Lan(folder, hub, nameServer, families);
  }

  /** Adds the machine with `ipAt(number)`, `ipv6At(number)` or both. It has no default route. */
  async addHost(number: number): Promise<Host> {
    const host = await Host.create(join(this.folder, `host${number}`));
    this.hub.sh(`
      ip link add host${number} type veth peer name eth0 netns ${host.pid}
      ip link set host${number} master switch up`);
    host.sh(`
      ${addIps(this.families, number, 'eth0')}; ip link set eth0 up
      mount --bind '${this.folder}/resolv.conf' /etc/resolv.conf
      mount --bind '${this.folder}/hosts' /etc/hosts`);
    return host;
  }

  /** Replaces the records of a name. dnsmasq changes their order from one answer to the next. */
  point(name: string, ...hosts: number[]): void {
    this.pointAtIps(name, hosts.map(this.families[0] === 4 ? ipAt : ipv6At));
  }

  pointAtIps(name: string, ips: readonly string[]): void {
    this.names.set(name, ips);
    const lines = [...this.names].flatMap(([one, all]) =>
      all.map((ip) => `${ip} ${one}.${domain}\n`),
    );
    writeFileSync(join(this.folder, 'records'), lines.join(''));
    this.nameServer.child.kill('SIGHUP');
  }
}
