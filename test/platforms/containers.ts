/**
 * Stands in for a container engine. A container is a root folder on one of the machines of
 * hosts.ts. It has the programs of this machine, the Node that runs the test, and the image's
 * /usr/local. Everything in it is read-only, except for the folders that are named.
 */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Host } from '../e2e/hosts.js';
import type { Program } from '../kit/programs.js';

interface Settings {
  /** The folder that becomes /usr/local. */
  readonly image: string;
  /** `UID:GID` */
  readonly user: string;
  readonly env?: Readonly<Record<string, string>>;
}

const systemFolders = ['/bin', '/dev', '/lib', '/lib64', '/sbin', '/usr'].filter(existsSync);
const nodePrefix = dirname(dirname(process.execPath));

export class Container {
  private readonly root: string;

  constructor(
    private readonly host: Host,
    private readonly settings: Settings,
  ) {
    this.root = join(host.folder, 'root');
    host.sh('mkdir -p root/etc root/proc root/tmp; cp /etc/resolv.conf /etc/hosts root/etc');
    this.mount(this.root, '/');
    for (const folder of systemFolders) this.mount(folder, folder);
    this.mount(nodePrefix, '/opt/node');
    this.mount(settings.image, '/usr/local');
  }

  /** Shows a file or a folder of the test at a path in the container. */
  mount(source: string, path: string, mode: 'ro' | 'rw' = 'ro'): void {
    const target = join(this.root, path);
    // The mounts exist only on the container's machine, so the test can still write here.
    const isFolder = statSync(source).isDirectory();
    mkdirSync(isFolder ? target : dirname(target), { recursive: true });
    if (!isFolder) writeFileSync(target, '');
    this.host.sh(`mount -o bind,${mode} '${source}' '${target}'`);
  }

  /** Adds an empty writable folder. */
  addVolume(path: string, mode = '1777', owner = '0:0'): void {
    const source = mkdtempSync(join(this.host.folder, 'volume-'));
    this.host.sh(`chmod ${mode} '${source}'; chown ${owner} '${source}'`);
    this.mount(source, path, 'rw');
  }

  /** Starts a program as process 1 of its own process namespace. */
  start(words: readonly string[], user = this.settings.user): Program {
    const [uid, gid] = user.split(':');
    const env = { PATH: '/usr/local/bin:/opt/node/bin:/usr/bin:/bin', ...this.settings.env };
    return this.host.start([
      ...['unshare', '--pid', '--kill-child', `--mount-proc=${this.root}/proc`],
      ...['chroot', this.root, 'setpriv', `--reuid=${uid}`, `--regid=${gid}`, '--clear-groups'],
      ...['--no-new-privs', '--pdeathsig=KILL', 'env', '-i'],
      ...Object.entries(env).map((pair) => pair.join('=')),
      ...words,
    ]);
  }

  /** Runs a program to its end, and rejects if it fails. */
  async run(words: readonly string[], user?: string): Promise<string> {
    const program = this.start(words, user);
    const code = await program.ended;
    const output = program.stdout + program.stderr;
    if (code !== 0) throw new Error(`${words.join(' ')} has exited with ${code}: ${output}`);
    return output;
  }
}

/** Sends a signal to process 1, as `docker stop` does, and resolves with the exit code. */
export function stop({ child: { pid }, ended }: Program, signal = 'SIGTERM') {
  const firstProcess = Number.parseInt(
    readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'),
    10,
  );
  process.kill(firstProcess, signal);
  return ended;
}
