/** A session in an empty folder, with `hearsay` on the PATH and a folder of its own for sockets. */
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../markdown.js';
import { freePort } from '../ports.js';
import { Session } from './documents-harness.js';

/** For `expect.poll`. */
export const patiently = { timeout: 60_000, interval: 100 };

export class DailySession extends Session {
  readonly sockets = join(this.folder, 'sockets');

  override async begin(): Promise<void> {
    await super.begin();
    this.ports.set('6003', await freePort());
    for (const name of ['bin', 'spare']) mkdirSync(join(this.folder, name));
    symlinkSync(join(root, 'packages/lab/bin/hearsay.js'), join(this.folder, 'bin/hearsay'));
    // For a machine without it.
    const uptime = '#!/bin/sh\necho " 09:14:02 up 1 min, load average: 0.00"\n';
    writeFileSync(join(this.folder, 'spare/uptime'), uptime, { mode: 0o755 });
  }

  override start(command: string) {
    const path = `PATH="${this.folder}/bin:$PATH:${this.folder}/spare"`;
    const variables = `export ${path} HEARSAY_CONTROL_DIR="${this.sockets}"`;
    return super.start(`${variables}\n${command}`, this.folder);
  }

  socketOf(port: number): string {
    return join(this.sockets, this.localize(`127.0.0.1_${port}.sock`));
  }
}
