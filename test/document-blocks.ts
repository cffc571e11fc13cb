/**
 * Which test runs each fenced block of the manual. The words at a block's fence decide, and
 * documents-blocks.test.ts fails for a block that no test runs.
 *
 * - `sh run`: each line, to its end (manual/documents.test.ts, as the next four)
 * - `sh watch`: until Ctrl-C
 * - `sh logs`: in a folder with the logs of a network
 * - `sh nc`: beside a running network
 * - `sh files`: beside a peer that shares files
 * - `sh lab`: with the files that the page shows as `yaml NAME` (manual/documents-lab.test.ts)
 * - `sh yours`: the same, with stand-ins for the files and the machine of the reader
 * - `sh lesson`, `text typed`: the steps of the first lesson (manual/getting-started.test.ts)
 * - `sh terminals`, `sh after-kill`: the steps of README.md (e2e/documents-readme.test.ts)
 * - `sh course`: as a student or a lecturer, with the files of the page (e2e/course.test.ts)
 * - `sh daily`: block after block, in one folder (manual/daily-use.test.ts, programs and maps)
 * - `js NAME`, `sh members`: as processes (manual/library-guide.test.ts, e2e/library.test.ts)
 * - `sh hosts`, `js join.mjs`: in namespaces (e2e/six-hosts.test.ts,
 *   e2e/several-machines.test.ts, platforms/deploy.test.ts)
 * - `sh pm2`, `js instrumentation.js`: with real pm2 and Next.js (platforms/frameworks.test.ts)
 * - `sh installed`, `ts`: in a project that has installed Hearsay (e2e/package.test.ts)
 * - `ts part`: only type-checked there, as a part of a program that has a `peer`
 * - `text`, `mermaid`: an illustration or a diagram, which must not contain a command
 */
import { studies } from '@hearsay/lab/studies/studies';
import type { Block } from './markdown.js';

/** The fences in learning-platforms.md whose scripts manual/documents-platforms.test.ts runs. */
export const platformScripts = {
  github: 'yaml .github/workflows/grade.yaml',
  classroom50: 'python autograder.py',
  gitlab: 'yaml .gitlab-ci.yml',
} as const;

/**
 * Commands that the tests of the documents do not type. If CI makes such a call itself, `call` is
 * its beginning, and ci.test.ts observes it. `$1` is the group of the pattern.
 */
export const runElsewhere: readonly { command: RegExp; call?: string }[] = [
  // This would remove the packages that the test uses. In a fresh clone, `npm start` calls it.
  { command: /^npm ci$/, call: 'npm start' },
  // e2e/package.test.ts links into a folder of its own.
  { command: /^npm link$/ },
  { command: /^npm test$/, call: 'npm test' },
  { command: /^npm run scenarios$/, call: 'npm run scenarios' },
  { command: /^apt-get install (.+)$/, call: 'apt-get install -qy --no-install-recommends $1' },
  // These take up to 40 minutes, so CI chooses some of their programs with `--only`.
  { command: /^hearsay lab selftest (.+)$/, call: 'npm run selftest -- $1' },
  // The tests in the folder benchmarks run both with `--quick`.
  { command: /^npm run bench$/ },
  { command: new RegExp(`^hearsay lab study (${Object.keys(studies).join('|')})$`) },
];

/** The lines of a block that a test of the documents types. */
export function commandsOf({ lines }: Block): string[] {
  return lines.filter(
    (line) => line !== '' && !runElsewhere.some(({ command }) => command.test(line)),
  );
}

/** Whether a block starts a node on the reader's machine, which is then run like `sh watch`. */
export function startsOwnNode({ info, lines }: Block): boolean {
  return info === 'sh yours' && /^hearsay (seed|peer) /.test(lines.at(-1) ?? '');
}

/** Whether a block is the configuration of logrotate, which manual/documents.test.ts runs. */
export function isForLogrotate({ lines }: Block): boolean {
  return /^\/.*\/logs\/.* \{$/.test(lines[0] ?? '');
}
