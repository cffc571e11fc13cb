// Writes the API reference to docs/api with TypeDoc, unless it is up to date. It reads the shipped
// declarations, because only they spell out the options that follow from the commands' flags.
// `npm run api-docs`, `npm ci` and `npm pack` run this script.
import { hash } from 'node:crypto';
import { copyFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { filesBelow } from './readiness.js';

const pathOf = (path) => fileURLToPath(new URL(`../${path}`, import.meta.url));
const out = pathOf('docs/api');
const settings = ['package.json', 'scripts/api-docs.js', 'scripts/config/tsconfig.api.json'].map(
  pathOf,
);
const inputs = [...settings, ...filesBelow(pathOf('dist/library')).sort()];
const stamp = join(out, `.${hash('sha256', inputs.map((file) => readFileSync(file)).join())}`);

if (!existsSync(stamp)) {
  const { Application } = await import('typedoc');
  const typedoc = await Application.bootstrap({
    tsconfig: pathOf('scripts/config/tsconfig.api.json'),
  });
  const project = await typedoc.convert();
  if (project !== undefined) {
    for (const entry of project.children) {
      entry.name = entry.name === 'index' ? 'hearsay' : `hearsay/${entry.name}`;
    }
    await typedoc.generateDocs(project, out);
  }
  if (typedoc.logger.hasErrors()) throw new Error('TypeDoc has failed with the errors above.');
  copyFileSync(pathOf('node_modules/typedoc/LICENSE'), join(out, 'assets/LICENSE.txt'));
  writeFileSync(stamp, '');
}
