import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root, scratchFolder } from '../kit/folders.js';
import { runWell } from '../kit/programs.js';

function pagesIn(folder: string): string[][] {
  return readdirSync(folder).map((name) => [name, readFileSync(join(folder, name), 'utf8')]);
}

test('the API reference in git is that of the declarations; `npm run api-docs` updates it', async () => {
  const fresh = scratchFolder();
  await runWell([process.execPath, join(root, 'scripts/api-docs.js'), '--markdown', fresh]);
  expect(pagesIn(join(root, 'docs/reference/api'))).toEqual(pagesIn(fresh));
});

test.each(['publish', 'ask', 'request'])('the API reference describes %s once', (method) => {
  const lines = pagesIn(join(root, 'docs/reference/api')).flatMap(([, text = '']) =>
    text.split('\n'),
  );
  expect(lines.filter((line) => line.endsWith(`# ${method}()`))).toHaveLength(1);
});
