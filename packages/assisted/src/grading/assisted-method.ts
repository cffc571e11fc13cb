/** Grades a program by scenarios, with an adapter that says how to start it and how to read it. */

import { readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { failure, type Result, success } from '@hearsay/common/result';
import { followsContract } from '@hearsay/grader/course/program-file';
import {
  type GradingMethod,
  type NotRunnable,
  type UnpackedUpload,
  unreadable,
} from '@hearsay/grader/grade/grading-method';
import { scoredExpectations } from '@hearsay/grader/grade/rubric';
import { showToSubmissions } from '@hearsay/grader/program/confinement/installed-tools';
import { ownAdapterFile } from '@hearsay/grader/program/submission/program-folder';
import { contentHash } from '@hearsay/grader/program/submission/submission-files';
import { scenarioLines } from '@hearsay/grader/report/scenario-lines';
import { formatProblem } from '@hearsay/grader/yaml/problem';
import { loadAdapter } from '../adapters/load-adapter.js';
import { ScenarioReplay } from '../guides/page-replay.js';
import { judgeHash } from '../judge/judge-hash.js';
import { runSuite } from '../run/suite-run.js';
import { adapterMisfit, findProgramFolder, outsidePathsOf } from '../submission/adapter-files.js';
import { estimateConfirmationMs, estimateDurationMs } from './duration-estimates.js';
import type { ScenarioRubric } from './rubric-file.js';
import { runHashOf, withoutTexts } from './run-hash.js';
import { checkStart } from './start-check.js';
import { type AdaptedProgram, startProblem } from './start-problem.js';

/** @param commonAdapter the adapter file for submissions that have none. */
export function assistedMethod(
  rubric: ScenarioRubric,
  commonAdapter?: string,
): GradingMethod<AdaptedProgram> {
  const { scenarios } = rubric;
  return {
    judgeName: 'the grader',
    reportCount: scenarios.length,
    confirmsFailures: true,
    async prepare(upload) {
      const program = await findProgram(upload, commonAdapter);
      if (!program.ok) return program;
      const { submission, adapter } = program.value;
      const runHash = runHashOf(
        await contentHash(submission),
        adapter,
        scenarios.map(withoutTexts),
      );
      return success({ submission, adapter, runHash, judgeHash });
    },
    checkStart: ({ submission, adapter }, run) => checkStart({ ...run, submission, adapter }),
    estimate: ({ adapter }, processesMax) => ({
      firstMs: estimateDurationMs(adapter, scenarios, processesMax),
      confirmationMs: estimateConfirmationMs(adapter, rubric, processesMax),
    }),
    async run({ submission, adapter }, { isDraft, callbacks, ...run }) {
      if (adapterMisfit(submission, adapter) !== undefined) return [];
      return runSuite({
        ...run,
        submission,
        adapter,
        scenarios,
        scored: isDraft ? new Set() : scoredExpectations(rubric),
        isRecorded: true,
        callbacks: {
          onFinish: callbacks.onFinish,
          onRetry: (report, _, doubts) => callbacks.onRetry(report, doubts),
          onRepeat: ({ id }, doubts, left) => callbacks.onRepeat(id, doubts, left),
        },
      });
    },
    buildFolder: ({ adapter }, runFolder) => adapter.build && join(runFolder, 'build'),
    explain: (program, reports) => ({
      notGraded: startProblem(reports, scenarios, program),
      replay: new ScenarioReplay({ adapter: program.adapter, scenarios }, reports),
    }),
    reportLines: scenarioLines,
  };
}

async function findProgram(
  upload: UnpackedUpload,
  commonAdapter: string | undefined,
): Promise<Result<AdaptedProgram, NotRunnable>> {
  const staffAdapter = staffAdapterFor(upload);
  const ownAdapter = staffAdapter === undefined ? await ownAdapterFile(upload.folder) : undefined;
  const file = staffAdapter ?? ownAdapter ?? commonAdapter;
  if (file === undefined && (await followsContract(upload.folder)))
    return unreadable("it follows the course's contract: name your course file with --rubric");
  if (file === undefined) return failure({ kind: 'no-adapter', why: 'it has no adapter' });
  const loaded = loadAdapter(file);
  if (!loaded.ok) return unreadable(loaded.error.map(formatProblem).join('\n'));
  const adapter = loaded.value;
  if (staffAdapter !== undefined) showToSubmissions(outsidePathsOf(adapter));
  const root = ownAdapter === undefined ? upload.folder : dirname(ownAdapter);
  return success({ submission: await findProgramFolder(root, adapter), adapter });
}

/** The adapter that staff has put beside a submission, named after the student or the file. */
function staffAdapterFor({ names, classFolder }: UnpackedUpload): string | undefined {
  const files = readdirSync(classFolder);
  const [file] = names.flatMap(
    (name) => files.find((one) => one.normalize('NFC') === `${name}.yaml`) ?? [],
  );
  return file === undefined ? undefined : join(classFolder, file);
}
