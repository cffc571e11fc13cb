/**
 * Finds the real Python behind the scripts of version managers such as pyenv. Those scripts take
 * longer than Python itself needs to start (104 ms instead of 39, measured), and the lab starts
 * hundreds of processes, so it looks once.
 */
import { execFile } from 'node:child_process';
import { constants } from 'node:fs';
import { access, open } from 'node:fs/promises';
import { delimiter, join } from 'node:path';

const pythonPattern = /^python[\d.]*$/;
/** Variables that select a Python version. */
const pythonChoicePattern = /^(PATH$|PYENV_|ASDF_|MISE_)/;
const printExecutableScript = 'import sys; print(sys.executable)';
const answerTimeoutMs = 10_000;

/** By command and folder, since a folder may select its own version. */
const resolvedInterpreters = new Map<string, Promise<string>>();

/**
 * Returns the command itself if it is not such a script.
 *
 * @param overrides the adapter's variables; if they select a Python, the command is not resolved.
 */
export function resolveInterpreter(
  word: string,
  folder: string,
  overrides: Readonly<Record<string, string>> = {},
): Promise<string> {
  const isChosen = Object.keys(overrides).some((name) => pythonChoicePattern.test(name));
  if (!pythonPattern.test(word) || isChosen) return Promise.resolve(word);
  const key = `${word} ${folder}`;
  const resolved = resolvedInterpreters.get(key) ?? askInterpreter(word, folder);
  resolvedInterpreters.set(key, resolved);
  return resolved;
}

async function askInterpreter(word: string, cwd: string): Promise<string> {
  if (!(await isScript(word))) return word;
  return new Promise((resolve) => {
    execFile(
      word,
      ['-c', printExecutableScript],
      { cwd, timeout: answerTimeoutMs },
      (error, printed) => {
        const path = printed.trim();
        resolve(error === null && path !== '' ? path : word);
      },
    );
  });
}

async function isScript(word: string): Promise<boolean> {
  for (const folder of (process.env.PATH ?? '').split(delimiter)) {
    const path = join(folder, word);
    try {
      await access(path, constants.X_OK);
      const file = await open(path);
      try {
        const { buffer } = await file.read(Buffer.alloc(2), 0, 2, 0);
        return buffer.toString('latin1') === '#!';
      } finally {
        await file.close();
      }
    } catch {
      // Not in this folder.
    }
  }
  return false;
}
