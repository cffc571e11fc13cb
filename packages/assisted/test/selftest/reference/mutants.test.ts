/** All mutants of the reference submissions can be created and are valid programs. */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { beforeEach, expect, test } from 'vitest';
import { parse } from 'yaml';
import { scratchFolder } from '../../../../../test/kit/folders.js';
import { loadAdapter } from '../../../src/adapters/load-adapter.js';
import { loadRubric } from '../../../src/grading/rubric-file.js';
import { loadVariations } from '../../../src/selftest/selftest.js';
import { referenceFolder } from './reference-network.js';

interface Variation {
  readonly name: string;
  readonly replace: readonly {
    readonly in: string;
    readonly find: string;
    readonly with: string;
  }[];
}

/** The folders, the least number of mutants in each, and their rubrics. */
const references = [
  [referenceFolder, 14, '2025'],
  [join(referenceFolder, '../reference-graph'), 2, 'graph'],
  [join(referenceFolder, '../reference-files'), 9, 'files'],
] as const;

function variationsIn(reference: string): Record<'mutants' | 'controls', Variation[]> {
  return parse(readFileSync(join(reference, 'mutants.yaml'), 'utf8'));
}

let folder: string;

beforeEach(() => {
  folder = scratchFolder();
});

test.each(references)(
  '%s has at least %d mutants, and no two are called the same',
  (reference, least) => {
    const { mutants, controls } = variationsIn(reference);
    expect(mutants.length).toBeGreaterThanOrEqual(least);
    const names = [...mutants, ...controls].map(({ name }) => name);
    expect(new Set(names).size).toBe(names.length);
  },
);

test.each(references)(
  'all that mutants of %s lose are items of their rubric, which has 100 points',
  (reference, _, name) => {
    const rubric = loadRubric(join(projectFolder, 'rubrics', `${name}.yaml`));
    if (!rubric.ok) throw new Error(JSON.stringify(rubric.error));
    expect(rubric.value.items.reduce((sum, { points }) => sum + points, 0)).toBe(100);
    expect(loadVariations(join(reference, 'mutants.yaml'), rubric.value)).toMatchObject({
      ok: true,
    });
  },
);

test.each(references)(
  'each text to find stands exactly once in its file of %s, also after the replacements before',
  (reference) => {
    const { mutants, controls } = variationsIn(reference);
    for (const { name, replace } of [...mutants, ...controls]) {
      const texts = new Map<string, string>();
      for (const { in: file, find, with: text } of replace) {
        const before = texts.get(file) ?? readFileSync(join(reference, file), 'utf8');
        expect(before.split(find).length - 1, `${name}: ${find}`).toBe(1);
        texts.set(
          file,
          before.replace(find, () => text),
        );
      }
      for (const [file, text] of texts) writeFileSync(join(folder, `${name}-${file}`), text);
    }
    const files = readdirSync(folder);
    const programs = files.filter((file) => file.endsWith('.py'));
    const env = { ...process.env, PYTHONPYCACHEPREFIX: join(folder, 'compiled') };
    // Fails and names the file if one is not valid Python.
    execFileSync('python3', ['-m', 'py_compile', ...programs], { cwd: folder, env });
    for (const file of files.filter((name) => name.endsWith('.yaml'))) {
      expect(loadAdapter(join(folder, file))).toMatchObject({ ok: true });
    }
  },
);
