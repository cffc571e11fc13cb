// `npm run structure`: lets dependency-cruiser check the direction of all imports, and compares the
// diagram in CONTRIBUTING.md with them. With --update, it draws the diagram again.
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cruise, format } from 'dependency-cruiser';
import settings, { layers } from './config/dependency-cruiser.js';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));
const document = 'CONTRIBUTING.md';

const { output: result } = await cruise(
  readdirSync('packages')
    .map((name) => `packages/${name}/src`)
    .filter(existsSync),
  { ...settings.options, validate: true, ruleSet: { forbidden: settings.forbidden } },
  settings.options.enhancedResolveOptions,
);
const report = await format(result, { outputType: 'err-long' });
process.stderr.write(report.output);

const problems = foldersWithoutOrder().map(
  (folder) =>
    `packages/${folder} has folders: add their order to scripts/config/dependency-cruiser.js`,
);
const text = readFileSync(document, 'utf8');
const drawn = text.replace(
  /(?<=^%% imports in (\S+)\r?\n)[^`]*/gm,
  (_, folder) => `${diagramOf(folder).join('\n')}\n`,
);
if (process.argv.includes('--update')) {
  writeFileSync(document, drawn);
} else if (drawn.replaceAll('\r', '') !== text.replaceAll('\r', '')) {
  problems.push(`the diagram in ${document} is outdated: run npm run diagrams`);
}
for (const problem of problems) process.stderr.write(`${problem}\n`);
process.exitCode = report.exitCode === 0 && problems.length === 0 ? 0 : 1;

/** The folders that have subfolders, but no row that orders them. */
function foldersWithoutOrder() {
  const parents = result.modules.map(({ source }) => dirname(dirname(source)));
  return [...new Set(parents)]
    .filter((folder) => folder.includes('/src'))
    .map((folder) => folder.slice('packages/'.length))
    .filter((folder) => !(folder in layers));
}

/**
 * The lines of a Mermaid diagram. It leaves out each arrow that a chain of other arrows implies.
 */
function diagramOf(folder) {
  const partOf = (path) => new RegExp(`^${RegExp.escape(folder)}/([^/]+)/`).exec(path)?.[1];
  const imports = new Map();
  for (const { source, dependencies } of result.modules) {
    const from = partOf(source);
    if (from === undefined) continue;
    const imported = imports.getOrInsert(from, new Set());
    for (const { resolved } of dependencies) {
      const to = partOf(resolved);
      if (to !== undefined && to !== from) imported.add(to);
    }
  }
  const reachedFrom = (part) => {
    const reached = new Set(imports.get(part));
    for (const one of reached) for (const next of imports.get(one)) reached.add(next);
    return reached;
  };
  const arrows = [...imports].flatMap(([from, parts]) => {
    const direct = [...parts].filter(
      (to) => !parts.values().some((one) => reachedFrom(one).has(to)),
    );
    // `class` is a keyword of Mermaid, so the IDs differ from the labels.
    return direct.map((to) => `  ${from}_[${from}] --> ${to}_[${to}]`);
  });
  return ['flowchart RL', ...arrows.sort()];
}
