/** A data file whose data is a list of lines. */
import { success } from '@hearsay/common/result';
import { onTestFinished } from 'vitest';
import { openDataFile } from '../src/data-file.js';

export async function openLines(path: string) {
  const warnings: string[] = [];
  const { data, file } = await openDataFile<string[]>(path, (line) => warnings.push(line), {
    header: '# Lines\n',
    bytesMax: 1_000,
    namePattern: /^data$/,
    isEditable: false,
    parse: (text) => {
      const lines = `${text}`.split('\n');
      const tornLine = lines.pop() === '' ? undefined : lines.length + 1;
      return success({ data: lines.filter((line) => /^[^#]/.test(line)), tornLine });
    },
    textOf: (lines) => lines.map((line) => `${line}\n`).join(''),
    includes: () => true,
    effects: { empty: '', torn: '', unwritable: '' },
  });
  onTestFinished(() => file.close());
  return { data, file, warnings, save: (line: string) => file.append(`${line}\n`) && file.sync() };
}
