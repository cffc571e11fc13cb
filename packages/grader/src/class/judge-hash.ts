/**
 * The hash that tells versions of the judge apart. scripts/bundle.js replaces this file by the
 * constant, so only code that runs from a checkout's sources loads the script.
 */
import { join } from 'node:path';
import { projectFolder } from '@hearsay/runtime/project-folder';

const script = new URL('../../../../scripts/judge-hash.js', import.meta.url);
const { judgeHashOf } = await import(script.href);

export const judgeHash: string = judgeHashOf(join(projectFolder, 'packages/grader/src/judge'));
