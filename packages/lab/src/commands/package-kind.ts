/** An autograder and a course's kit have no node of Hearsay, and only a few commands. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { projectFolder } from '@hearsay/runtime/project-folder';

export const isWholePackage = existsSync(join(projectFolder, 'dist/nodes.cjs'));
