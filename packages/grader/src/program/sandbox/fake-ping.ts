/**
 * Provides a `ping` command for programs that check their neighbors with it. The real one would
 * always succeed, since every loopback address answers. The lab says which addresses do not answer,
 * and records each call (`bin/ping.sh`).
 */
import { chmodSync, copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { renamePath } from '@hearsay/runtime/system/files';
import { LogFollower } from './log-follower.js';

export interface PingCall {
  /** The address as the program knows it. */
  readonly ip: string;
  readonly answered: boolean;
  /** The value of {@link callerVariable} in the program's environment. */
  readonly caller: string | undefined;
}

/** Identifies the caller. */
export const callerVariable = 'PING_CALLER';

const script = join(projectFolder, 'packages/lab/bin/ping.sh');

export class FakePing {
  /** The programs must be able to write to it. */
  readonly callsFile: string;
  private readonly calls: LogFollower;

  /**
   * @param folder is created, and must come first in the programs' PATH.
   * @param onCall is called up to a tenth of a second late.
   */
  constructor(
    readonly folder: string,
    onCall: (call: PingCall) => void,
  ) {
    mkdirSync(folder, { recursive: true });
    const command = join(folder, 'ping');
    copyFileSync(script, command);
    chmodSync(command, 0o755);
    this.callsFile = join(folder, 'calls');
    writeFileSync(this.callsFile, '');
    this.setUnreachable([]);
    this.calls = new LogFollower(folder, ['calls'], ({ text }) => {
      const [ip = '', answer, ...caller] = text.split(' ');
      onCall({ ip, answered: answer === 'alive', caller: caller.join(' ') || undefined });
    });
  }

  /** Replaces the list of IPs that do not answer. */
  setUnreachable(ips: readonly string[]): void {
    const file = join(this.folder, 'dead');
    // Renamed into place, so that a reader never sees half a list.
    writeFileSync(`${file}.new`, ips.map((ip) => `${ip}\n`).join(''));
    chmodSync(`${file}.new`, 0o644);
    renamePath(`${file}.new`, file);
  }

  /** Reports the last calls. */
  close(): void {
    this.calls.finish();
  }
}
