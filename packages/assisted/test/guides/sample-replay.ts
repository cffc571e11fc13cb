/** The program and the scenarios behind the sample reports. */

import { join } from 'node:path';
import type { Grade } from '@hearsay/grader/grade/grade';
import type { Replay } from '@hearsay/grader/grade/grading-method';
import { type GradeView, gradeView } from '@hearsay/grader/report/grade-view';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { hostileText, sampleReports } from '../../../grader/test/report/sample-reports.js';
import { loadAdapter } from '../../src/adapters/load-adapter.js';
import { type PlayedProgram, ScenarioReplay } from '../../src/guides/page-replay.js';
import { loadScenarios } from '../../src/run/scenario/load-scenarios.js';

/**
 * How the program of the sample grade was run. @param text the name and a part of a source file.
 */
export function samplePlayed(text = hostileText): PlayedProgram {
  const adapter = loadAdapter(join(projectFolder, 'adapters/asks-for-its-port.yaml'));
  const scenarios = loadScenarios(
    ['killed-peer', 'stopped-peer'].map((id) => join(projectFolder, `scenarios/${id}.yaml`)),
  );
  if (!adapter.ok || !scenarios.ok) throw new Error('a sample file cannot be read');
  const replace = [{ in: text, find: text, with: '5000' }];
  return { adapter: { ...adapter.value, replace }, scenarios: scenarios.value.scenarios };
}

export function playedView(grade: Grade, played: PlayedProgram): GradeView {
  return gradeView(grade, new ScenarioReplay(played, grade.reports));
}

export function sampleReplay(): Replay {
  return new ScenarioReplay(samplePlayed(), sampleReports());
}
