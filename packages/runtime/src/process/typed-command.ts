/** Spells the commands in hints and help texts so that this user can paste them. */
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';

/**
 * Turns `lab check` into `hearsay lab check`, as the manual writes it. If `hearsay` is not on the
 * user's search path, the command goes through npx. Without `--no-install`, npx would fetch a
 * stranger's package of that name wherever Hearsay is not installed.
 */
export function typedCommand(words: string, env: NodeJS.ProcessEnv = process.env): string {
  const command = /^hearsay( |$)/.test(words) ? words : `hearsay ${words}`;
  return isOnPath(env) ? command : `npx --no-install ${command}`;
}

function isOnPath({ PATH = '', npm_command: npmCommand }: NodeJS.ProcessEnv): boolean {
  // npm adds these folders to the path for the program that it starts, but not for the user.
  const isAddedByNpm = (folder: string): boolean =>
    npmCommand !== undefined && folder.endsWith(join('node_modules', '.bin'));
  return PATH.split(delimiter).some(
    (folder) => !isAddedByNpm(folder) && existsSync(join(folder, 'hearsay')),
  );
}
