/** Spells the commands in hints and help texts so that this user can paste them. */
import { existsSync } from 'node:fs';
import { basename, delimiter, join } from 'node:path';
import { attempt } from '@hearsay/common/result';

/**
 * Turns `lab check` into `hearsay lab check`, as the manual writes it. If `hearsay` is not on the
 * user's search path, the command goes through npx. Without `--no-install`, npx would fetch a
 * stranger's package of that name wherever Hearsay is not installed.
 */
export function typedCommand(words: string, env: NodeJS.ProcessEnv = process.env): string {
  return pastable(behindHearsay(words), env);
}

/**
 * Spells a command in the way in which the user has started this process. `lab start` can be typed
 * as it is, as `hearsay lab start`, or as `npm start --`.
 */
export function asStarted(words: string, env = process.env, file = process.argv[1] ?? ''): string {
  const { npm_lifecycle_event: script, npm_lifecycle_script: line = '' } = env;
  const scripted = /^exec node scripts\/(lab|bench)\.js(.*)/.exec(line)?.slice(1).join('');
  if (scripted === undefined)
    return basename(file, '.js') === programOf(words) ? words : behindHearsay(words);
  if (!`${words} `.startsWith(`${scripted} `)) return behindHearsay(words);
  return words.replace(scripted, script === 'start' ? 'npm start --' : `npm run ${script} --`);
}

/** A command line in the help of this process, spelled like its usage line. */
export function helpCommand(words: string): string {
  const command = programOf(words) === 'npm' ? words : asStarted(words);
  return programOf(command) === 'npm'
    ? command.replace(/ --$/, '')
    : pastable(command, process.env);
}

function programOf(command: string): string {
  return command.split(' ')[0] as string;
}

function behindHearsay(words: string): string {
  return programOf(words) === 'hearsay' ? words : `hearsay ${words}`;
}

function pastable(command: string, env: NodeJS.ProcessEnv): string {
  return isOnPath(programOf(command), env) ? command : `npx --no-install ${command}`;
}

function isOnPath(program: string, { PATH = '', npm_command: npmCommand }: NodeJS.ProcessEnv) {
  // npm adds these folders to the path for the program that it starts, but not for the user.
  const isAddedByNpm = (folder: string): boolean =>
    npmCommand !== undefined && folder.endsWith(join('node_modules', '.bin'));
  // Under Node's permission model, a look into a forbidden folder throws.
  return PATH.split(delimiter).some(
    (folder) => !isAddedByNpm(folder) && attempt(() => existsSync(join(folder, program))),
  );
}
