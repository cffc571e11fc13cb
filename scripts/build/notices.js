// Lists the packages inside the bundled commands, which npm cannot see: their license notices, and
// a CycloneDX SBOM for security scanners.
//
// A package may itself be a bundle of others, whose files esbuild then never reads. So the lists
// also have every package that a bundled one depends on, or that its source map names.
import { existsSync, readdirSync } from 'node:fs';
import { join, posix } from 'node:path';
import { dist, manifest, read, root } from './bundler.js';

/** Matches the folder of the innermost package in a path, and captures its name. */
const packagePattern = /^.*node_modules\/((?:@[^/]+\/)?[^/]+)/;

/** @param inputs the files that esbuild has read, as paths from the project's folder. */
export function noticeFiles(inputs) {
  const described = packageFolders(inputs).map(describe);
  const packages = [...new Map(described.map((one) => [one.purl, one])).values()];
  const sections = packages.map(({ name, version, license, notices }) =>
    [`=== ${name} ${version} (${license})`, ...notices].join('\n\n'),
  );
  const heading = "Hearsay's bundled commands contain these packages, or depend on them.";
  const sbom = {
    bomFormat: 'CycloneDX',
    specVersion: '1.5',
    version: 1,
    metadata: {
      component: { type: 'application', name: manifest.name, version: manifest.version },
    },
    components: packages.map(({ name, version, purl, license }) => ({
      type: 'library',
      name,
      version,
      purl,
      licenses: [{ expression: license }],
    })),
  };
  return [
    {
      path: join(dist, 'THIRD-PARTY-LICENSES.txt'),
      contents: `${[heading, ...sections].join('\n\n')}\n`,
    },
    { path: join(dist, 'bundled.cdx.json'), contents: `${JSON.stringify(sbom, undefined, 2)}\n` },
  ];
}

function packageFolders(inputs) {
  const folders = new Set();
  for (const input of inputs) {
    const [folder] = packagePattern.exec(input) ?? [];
    if (folder === undefined) continue;
    folders.add(folder);
    for (const name of namesInSourceMap(input)) folders.add(installedFolder(name, folder));
  }
  for (const folder of folders) {
    const { dependencies = {} } = JSON.parse(read(folder, 'package.json'));
    const names = Object.keys(dependencies).filter((name) => !name.startsWith('@types/'));
    for (const name of names) folders.add(installedFolder(name, folder));
  }
  return [...folders].sort();
}

function namesInSourceMap(file) {
  if (!existsSync(join(root, `${file}.map`))) return [];
  const { sources } = JSON.parse(read(`${file}.map`));
  return sources.flatMap((source) => packagePattern.exec(source)?.[1] ?? []);
}

/** Finds a package as Node would from the folder `user`. */
function installedFolder(name, user) {
  for (let above = user; above !== '..'; above = posix.join(above, '..')) {
    const folder = posix.join(above, 'node_modules', name);
    if (existsSync(join(root, folder))) return folder;
  }
  throw new Error(`${user} contains ${name}. Add it to the devDependencies, for its license.`);
}

function describe(folder) {
  const { name, version, license } = JSON.parse(read(folder, 'package.json'));
  const notices = readdirSync(join(root, folder))
    .filter((file) => /^(licen[cs]e|notice|copyrightnotice)/i.test(file))
    .map((file) => read(folder, file).trim());
  if (notices.length === 0) throw new Error(`${folder} is bundled, but has no license file.`);
  return {
    name,
    version,
    license,
    notices,
    purl: `pkg:npm/${name.replace('@', '%40')}@${version}`,
  };
}
