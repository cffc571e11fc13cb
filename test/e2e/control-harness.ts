/** A session in an empty folder, with `hearsay` on the PATH and a folder of its own for sockets. */
import { join } from 'node:path';
import { Session } from './documents-harness.js';

export class DailySession extends Session {
  readonly sockets = join(this.folder, 'sockets');

  override start(command: string) {
    return super.start(command, this.folder);
  }

  socketOf(port: number): string {
    return join(this.sockets, this.localize(`127.0.0.1_${port}.sock`));
  }
}
