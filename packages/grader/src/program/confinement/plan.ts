/** What one submission may use. A plan is plain data, so that an isolated process can get it. */
import { mkdirSync, mkdtempSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { installedTools } from './installed-tools.js';
import { createHome, linkTools } from './private-home.js';
import { type StaffFiles, staffFiles } from './staff-files.js';

export interface RunFolders {
  readonly submission: string;
  /** The folders of other programs that run with it. */
  readonly companions?: readonly string[];
  /** The folders for its results. Its copies may lie in them. */
  readonly results: readonly string[];
}

export interface Plan extends StaffFiles, Required<RunFolders> {
  /** The grader's temporary folder for this submission. */
  readonly scratch: string;
  /** These two lie in `scratch`, and all programs of the submission may write there. */
  readonly home: string;
  readonly temporary: string;
  /** They may read these, and the submission. */
  readonly tools: readonly string[];
}

/** The caller removes the plan's `scratch`. */
export function createPlan({ submission, companions = [], results }: RunFolders): Plan {
  const scratch = realpathSync(mkdtempSync(join(tmpdir(), 'hearsay-own-')));
  const [home, temporary] = [join(scratch, 'home'), join(scratch, 'tmp')];
  mkdirSync(temporary);
  const staff = staffFiles([submission, ...companions], results);
  const tools = installedTools(staff, createHome(home));
  linkTools(home, tools);
  return { ...staff, scratch, home, temporary, tools, submission, companions, results };
}
