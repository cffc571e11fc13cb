/** Hearsay's library as users install it: the bundle, with the types of its sources. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { projectFolder } from '@hearsay/runtime/project-folder';

export function importLibrary(): Promise<typeof import('../../../library/src/index.js')> {
  return import(pathToFileURL(join(projectFolder, 'dist/library/index.js')).href);
}
