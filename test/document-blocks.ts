/**
 * Which test runs each fenced block of the manual. The words at a block's fence decide, and
 * documents-blocks.test.ts fails for a block that no test runs.
 *
 * - `sh run`: each line, to its end (e2e/documents.test.ts, as the next four)
 * - `sh watch`: until Ctrl-C
 * - `sh logs`: in a folder with the logs of a network
 * - `sh nc`: beside a running network
 * - `sh files`: beside a peer that shares files
 * - `sh lab`: with the files that the document shows as `yaml NAME` (e2e/documents-lab.test.ts)
 * - `sh yours`: the same, with stand-ins for the files and the machine of the reader
 * - `sh lesson`, `text typed`: the steps of the first lesson (e2e/getting-started.test.ts)
 * - `sh terminals`, and the course and the program of README.md (e2e/documents-readme.test.ts)
 * - `sh course`: as a student or a lecturer, with the files of the page (e2e/course.test.ts)
 * - `sh daily`: block after block, in one folder (e2e/daily-use.test.ts, programs and maps)
 * - `js NAME`: as two processes that use the library (e2e/library.test.ts)
 * - `sh hosts`, `js service.mjs`: in network namespaces (e2e/six-hosts.test.ts and deploy.test.ts)
 * - `sh pm2`, `js instrumentation.js`: with the real pm2 and Next.js (e2e/frameworks.test.ts)
 * - `sh installed`, `ts`: in a project that has installed Hearsay (e2e/package.test.ts)
 * - `text`, `mermaid`: an illustration or a diagram, which must not contain a command
 */
import type { Block } from './markdown.js';

/** The fences in learning-platforms.md whose scripts e2e/documents-platforms.test.ts runs. */
export const platformScripts = {
  github: 'yaml .github/workflows/grade.yaml',
  classroom50: 'python autograder.py',
  gitlab: 'yaml .gitlab-ci.yml',
} as const;

/**
 * Commands that the tests of the documents do not type, with the file that runs each instead, and
 * the text that does it there. `$1` is the group of the pattern.
 */
export const runElsewhere: readonly { command: RegExp; file: string; text: string }[] = [
  // These would remove the packages that the test uses, run it in itself, or need root.
  { command: /^npm ci$/, file: 'scripts/prepare.js', text: "['ci'," },
  { command: /^npm link$/, file: 'test/e2e/package.test.ts', text: ' npm link`' },
  { command: /^npm test$/, file: '.ci/check', text: 'npm run test:all' },
  { command: /^apt-get install (.+)$/, file: '.ci/parts', text: 'install_packages $1' },
  // These take minutes, or an hour. CI limits the longest with `--only` or `--quick`.
  { command: /^hearsay lab selftest (.+)$/, file: '.ci/check', text: 'selftest -- $1' },
  { command: /^npm run bench$/, file: 'test/e2e/bench.test.ts', text: '--quick --json' },
  // The tests of the lab run every study of this list, and e2e/study.test.ts the command.
  {
    command: /^hearsay lab study (\w+)$/,
    file: 'packages/studies/src/studies.ts',
    text: '$1',
  },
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

/** Whether a block is the configuration of logrotate, which e2e/documents.test.ts runs. */
export function isForLogrotate({ lines }: Block): boolean {
  return /^\/.*\/logs\/.* \{$/.test(lines[0] ?? '');
}
