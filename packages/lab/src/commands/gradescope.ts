/** `lab gradescope`: makes the archive of an autograder for Gradescope. */

import { createWriteStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { failure, success } from '@hearsay/common/result';
import {
  type ArchiveFile,
  autograderFiles,
  scenariosWithClassic,
} from '@hearsay/grader/class/platforms/gradescope-archive';
import { loadRubric } from '@hearsay/grader/grade/rubric';
import { loadAdapter } from '@hearsay/grader/program/adapters/load-adapter';
import { path } from '@hearsay/runtime/cli/option-values';
import { type Program, type Settings, setting } from '@hearsay/runtime/cli/settings';
import { version } from '@hearsay/runtime/version';
import { ZipFile } from 'yazl';
import { rubricSetting } from './grade.js';
import { failWith, printProblems } from './run-settings.js';
import { shippedPath } from './shipped-path.js';
import { defineSubcommand } from './subcommand.js';

const packagesPattern = /^[a-z\d][a-z\d+.-]*(?: +[a-z\d][a-z\d+.-]*)*$/;

const program = {
  name: 'lab gradescope',
  version,
  meaning: 'Makes the autograder archive for Gradescope, with the lab, a rubric and an adapter.',
  examples: [
    {
      command: 'npx --no-install lab gradescope --adapter ours.yaml',
      does: 'one adapter for all submissions',
    },
    {
      command: 'npx --no-install lab gradescope --packages "python3-msgpack"',
      does: 'each submission has its own adapter.yaml, and uses a library',
    },
  ],
  settings: {
    rubric: rubricSetting,
    adapter: setting<string | undefined>({
      flag: '--adapter',
      value: 'FILE',
      meaning: 'adapter for all submissions',
      parse: shippedPath,
      fallback: undefined,
      fallbackText: "each submission's own adapter.yaml",
    }),
    packages: setting<readonly string[]>({
      flag: '--packages',
      value: 'NAMES',
      meaning: 'more Ubuntu packages to install, separated by spaces',
      parse: (text) =>
        packagesPattern.test(text)
          ? success(text.split(/ +/))
          : failure('Use names of Ubuntu packages, like "default-jdk python3-msgpack".'),
      fallback: [],
      fallbackText: "those that the adapter's commands need",
    }),
    out: setting({
      flag: '--out',
      value: 'FILE',
      meaning: 'archive to write',
      parse: path,
      fallback: 'autograder.zip',
      fallbackText: 'autograder.zip',
    }),
  },
} as const satisfies Program<Settings>;

/** The subcommand. */
export const gradescopeCommand = defineSubcommand(program, async (settings) => {
  const { rubric: rubricFile, adapter: adapterFile, packages, out } = settings;
  const rubric = loadRubric(rubricFile);
  if (!rubric.ok) return printProblems(rubric.error);
  const adapter = adapterFile === undefined ? undefined : loadAdapter(adapterFile);
  if (adapter?.ok === false) return printProblems(adapter.error);
  try {
    const files = autograderFiles({
      rubricFile,
      rubric: rubric.value,
      adapter: adapterFile && adapter ? { file: adapterFile, value: adapter.value } : undefined,
      packages,
    });
    await writeArchive(files, out);
  } catch (error) {
    return failWith(`the archive cannot be written: ${(error as Error).message}`);
  }
  process.stdout.write(`${out}: upload it to Gradescope (Configure Autograder)\n`);
  process.stderr.write(contentsWarning(scenariosWithClassic(rubric.value)));
  return 0;
});

function contentsWarning(classicScenarios: readonly string[]): string {
  const lines = [
    'warning: Classroom 50 publishes this archive, and on any platform a submission',
    "can read it. It has the rubric, its scenarios, your adapter and the grader's",
    'code, with the guest nodes that speak the protocol.',
    ...(classicScenarios.length === 0
      ? ['It has no solution.']
      : [
          'It also has a solution: the classic program. To leave that out, remove',
          `these scenarios from the rubric: ${classicScenarios.join(', ')}`,
        ]),
  ];
  return `${lines.join('\n')}\n`;
}

const fileMode = 0o100644;
const programMode = 0o100755;

async function writeArchive(files: readonly ArchiveFile[], out: string): Promise<void> {
  const archive = new ZipFile();
  for (const { path: name, content, isProgram } of files) {
    const mode = isProgram ? programMode : fileMode;
    archive.addBuffer(Buffer.from(content), name, { mode });
  }
  archive.end();
  await pipeline(archive.outputStream, createWriteStream(out));
}
