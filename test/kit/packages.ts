/** The names of the packages. A clone keeps the build folders of those that have been removed. */
import { existsSync, readdirSync } from 'node:fs';

const folder = new URL('../../packages/', import.meta.url);

export const packageNames = readdirSync(folder).filter((name) =>
  existsSync(new URL(`${name}/package.json`, folder)),
);
