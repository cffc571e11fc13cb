/**
 * Kills the remaining nodes if the lab itself dies, even by SIGKILL. It is one small process per
 * lab process (`bin/watchdog.sh`). Windows needs none, since it ends the lab's children itself.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { system } from '@hearsay/runtime/system/system';

const script = join(projectFolder, 'packages/lab/bin/watchdog.sh');

export class Watchdog {
  private child: ChildProcess | undefined;
  private readonly groups = new Set<number>();

  /** @param marker text in the environment of all processes to kill. */
  constructor(private readonly marker: string) {}

  /** Call it before each node starts. */
  start(): void {
    if (this.child !== undefined || !system.hasUnixTools) return;
    const child = spawn('/bin/sh', [script, this.marker], {
      stdio: ['pipe', 'ignore', 'ignore'],
      detached: true,
      cwd: '/',
    });
    this.child = child;
    // If it dies, perhaps killed by a submission, it is replaced when the next node starts.
    const handleLoss = (): void => {
      if (this.child === child) this.child = undefined;
    };
    child.on('exit', handleLoss).on('error', handleLoss);
    child.stdin?.on('error', handleLoss);
    // It must not keep the lab running.
    child.unref();
    (child.stdin as unknown as { unref?: () => void } | null)?.unref?.();
    for (const group of this.groups) this.add(group);
  }

  /** Adds a process group. */
  add(group: number): void {
    this.groups.add(group);
    this.child?.stdin?.write(`+ ${group}\n`);
  }

  /** Removes a process group, whose number may be reused. */
  remove(group: number): void {
    this.groups.delete(group);
    this.child?.stdin?.write(`- ${group}\n`);
  }

  /** Resolves when the watchdog has exited. */
  async close(): Promise<void> {
    const { child } = this;
    if (child === undefined) return;
    const exited = new Promise((resolve) => child.once('exit', resolve));
    child.ref();
    child.stdin?.end('done\n');
    await exited;
  }
}
