/** Turns the command of a submission into one that confines itself first. */
import { randomBytes } from 'node:crypto';
import { join, resolve } from 'node:path';
import { folderVariable } from '@hearsay/runtime/control/socket-files';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { labVariables } from '../sandbox/environment.js';
import type { NamespaceFlags } from '../sandbox/namespace.js';
import type { Confinement, FileNeeds, Launch } from '../sandbox/process-supervisor.js';
import { FileView } from './file-view.js';
import { pathsIn } from './installed-tools.js';
import { handOver, otherUserFlags, temporaryFilesOfUser } from './other-user.js';
import type { Plan } from './plan.js';
import { homeVariables } from './private-home.js';
import { realPaths } from './staff-files.js';

/** How a submission is confined. */
export type Method =
  | { readonly kind: 'none' }
  | { readonly kind: 'other-user'; readonly plan: Plan }
  | { readonly kind: 'namespace'; readonly plan: Plan; readonly flags: NamespaceFlags };

const script = join(projectFolder, 'packages/lab/bin/confine.sh');

/**
 * A submission's adapter can set variables such as LD_PRELOAD. They therefore travel as text in
 * one variable, and take effect only when the process is confined.
 */
const lastStep =
  'cd "$1" && shift && eval "unset HEARSAY_EXPORTS OLDPWD; export $HEARSAY_EXPORTS" && exec "$@"';

export class Launcher implements Confinement {
  private view: FileView | undefined;

  /** @param isIsolated whether this process is root in namespaces of its own (namespace.ts). */
  constructor(
    readonly method: Method,
    readonly warnings: readonly string[],
    private readonly isIsolated = false,
  ) {}

  sharedFolders(): string[] {
    const { method } = this;
    if (method.kind === 'none') return [];
    return [method.plan.scratch, ...(method.kind === 'other-user' ? temporaryFilesOfUser() : [])];
  }

  confine(launch: Launch, needs: FileNeeds): Launch {
    const { method } = this;
    if (method.kind === 'none') return launch;
    // Without a listener, this signal opens Node's debugger, to which a program could connect.
    if (process.listenerCount('SIGUSR1') === 0) process.on('SIGUSR1', () => {});
    const folders = [...pathsIn(labVariables().PATH), '/usr/sbin', '/sbin'];
    // It still has all rights, so it must not be searched for where a program can write.
    const [setpriv = '/bin/setpriv'] = realPaths(folders.map((one) => join(one, 'setpriv')));
    const unprivileged = [setpriv, '--no-new-privs', '--inh-caps=-all'];
    const program = ['/bin/sh', '-c', lastStep, 'sh', resolve(needs.folder), ...launch.command];
    const environment = {
      PATH: folders.join(':'),
      HEARSAY_EXPORTS: exportsFor(launch, method.plan),
    };
    if (method.kind === 'other-user') {
      const command = [
        ...handOver(needs, method.plan),
        ...unprivileged,
        ...otherUserFlags,
        ...program,
      ];
      return { command, environment };
    }
    this.view ??= new FileView(method.plan);
    const { user, pid } = method.flags;
    const flags = this.isIsolated ? [] : [...user, ...(launch.isBuild ? pid : [])];
    const view = ['/bin/sh', script, this.view.tableFor(needs), this.view.root];
    // With only these capabilities, a program can neither change the mounts nor leave its root,
    // and Linux denies it the files of the grader's processes in /proc.
    const rawSockets = this.isIsolated ? ',+net_raw' : '';
    const kept = `--bounding-set=-all,+dac_override,+net_bind_service${rawSockets}`;
    const command = ['unshare', '--mount', ...flags, ...view, ...unprivileged, kept, ...program];
    return { command, environment };
  }
}

/** The program's variables, as the words of a shell's `export`. */
function exportsFor({ environment }: Launch, { home, temporary }: Plan): string {
  const own = {
    ...homeVariables(home),
    TMPDIR: temporary,
    // Hearsay's peers name their control sockets after their ports, which other runs use too.
    [folderVariable]: join(temporary, randomBytes(4).toString('hex')),
    // The program may appear to be root, but cannot give files to other users.
    TAR_OPTIONS: '--no-same-owner',
  };
  const inherited = labVariables();
  const ofAdapter = Object.entries(environment).filter(([name, text]) => text !== inherited[name]);
  return Object.entries({ ...environment, ...own, ...Object.fromEntries(ofAdapter) })
    .filter(([name]) => /^[a-z_]\w*$/i.test(name) && !/^(PWD|SHELLOPTS|BASHOPTS|E?UID)$/.test(name))
    .map(([name, text]) => `${name}='${text.replaceAll("'", "'\\''")}'`)
    .join(' ');
}
