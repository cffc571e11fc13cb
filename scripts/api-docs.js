// Writes the API reference with TypeDoc. It reads the shipped declarations, because only they spell
// out the options that follow from the commands' flags. The reference has two forms:
//
// - docs/api is a website for the installed package. `npm pack` and an install from git write it,
//   unless it is up to date.
// - docs/reference/api is Markdown, which is in git so that it can be read in the repository.
//   `--markdown DIR` writes it. `npm run api-docs` writes both forms.
//
// docs/reference/api.md is the front page of both.
import { hash } from 'node:crypto';
import { copyFileSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { filesBelow } from './readiness.js';

const pathOf = (path) => fileURLToPath(new URL(`../${path}`, import.meta.url));
const tsconfig = pathOf('scripts/config/tsconfig.api.json');
const frontPage = pathOf('docs/reference/api.md');

/** Reads the declarations, and lets `write` make pages of them. */
async function document(options, write) {
  const { Application } = await import('typedoc');
  const typedoc = await Application.bootstrapWithPlugins({ tsconfig, ...options });
  const project = await typedoc.convert();
  if (project !== undefined) await write(typedoc, project);
  if (typedoc.logger.hasErrors()) throw new Error('TypeDoc has failed with the errors above.');
}

async function writeMarkdown(out) {
  const { arrangeInPages, ManualTheme, markdownOptions } = await import('./api-pages.js');
  await document({ ...markdownOptions, out }, (typedoc, project) => {
    typedoc.renderer.defineTheme(markdownOptions.theme, ManualTheme);
    arrangeInPages(project);
    return typedoc.generateOutputs(project);
  });
  // This page would only list the others, as the front page does.
  rmSync(join(out, 'README.md'));
}

async function writeWebsite(out) {
  const settings = [pathOf('package.json'), pathOf('scripts/api-docs.js'), tsconfig, frontPage];
  const inputs = [...settings, ...filesBelow(pathOf('dist/library')).sort()];
  const stamp = join(out, `.${hash('sha256', inputs.map((file) => readFileSync(file)).join())}`);
  if (existsSync(stamp)) return;
  await document({}, (typedoc, project) => {
    for (const entry of project.children) {
      entry.name = entry.name === 'index' ? 'hearsay' : `hearsay/${entry.name}`;
    }
    project.readme = frontPageFor(project);
    return typedoc.generateDocs(project, out);
  });
  copyFileSync(pathOf('node_modules/typedoc/LICENSE'), join(out, 'assets/LICENSE.txt'));
  writeFileSync(stamp, '');
}

/** The front page as a TypeDoc comment, whose links to exports lead into the website. */
function frontPageFor(project) {
  const exported = project.children.flatMap(({ children }) => children);
  const body = readFileSync(frontPage, 'utf8').replace(/^# .*\n/, '');
  // Every second piece is the name of an export.
  return body.split(/\[`(\w+)`\]\(api\/[^)]+\)/).map((text, index) => {
    if (index % 2 === 0) return { kind: 'text', text };
    const target = exported.find(({ name }) => name === text);
    if (target === undefined) throw new Error(`${frontPage} links to ${text}, which is no export.`);
    return { kind: 'inline-tag', tag: '@linkcode', text, target };
  });
}

const { markdown } = parseArgs({ options: { markdown: { type: 'string' } } }).values;
if (markdown === undefined) await writeWebsite(pathOf('docs/api'));
else await writeMarkdown(markdown);
