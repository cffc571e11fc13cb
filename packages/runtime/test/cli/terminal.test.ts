import { createInterface } from 'node:readline';
import { PassThrough } from 'node:stream';
import { expect, test } from 'vitest';
import { Screen } from '../../src/cli/terminal.js';

const columns = 20;

/** What a terminal shows: just the control sequences that readline writes. */
function renderTerminal(output: string): string[] {
  const rows: string[][] = [[]];
  let [row, column] = [0, 0];
  const line = () => {
    while (rows.length <= row) rows.push([]);
    return rows[row] as string[];
  };
  // biome-ignore lint/suspicious/noControlCharactersInRegex: terminals are controlled so.
  const parts = output.matchAll(/\x1b\[(\d*)([A-Z])|[^\x1b]/g);
  for (const [part, count = '', code] of parts) {
    const n = Number(count || 1);
    if (code === 'G') column = n - 1;
    else if (code === 'A') row -= n;
    else if (code === 'C') column += n;
    else if (code === 'K') line().length = count === '2' ? 0 : column;
    else if (code === 'J') {
      line().length = column;
      rows.length = row + 1;
    } else if (part === '\r') column = 0;
    else if (part === '\n') {
      row += 1;
      column = 0;
    } else {
      if (column === columns) [row, column] = [row + 1, 0];
      line()[column] = part;
      column += 1;
    }
  }
  return rows.map((cells) =>
    Array.from(cells, (cell) => cell ?? ' ')
      .join('')
      .trimEnd(),
  );
}

test.each([
  ['one row', 'hello'],
  ['three rows', `${'hello '.repeat(7)}you`],
])('log lines appear above a typed line of %s, and all of them stay', (_, typed) => {
  const out = Object.assign(new PassThrough(), { isTTY: true, columns });
  const input = new PassThrough();
  const prompt = createInterface({ input, output: out, terminal: true, prompt: '> ' });
  const screen = new Screen(out);
  screen.setPrompt(prompt);
  prompt.prompt();
  for (const character of typed) prompt.write(character);
  const logLines = ['first line', 'second line', 'third line'];
  for (const text of logLines) screen.print(`${text}\n`);
  const shown = renderTerminal(`${out.read(out.readableLength)}`);
  prompt.close();
  expect(shown.slice(0, 3)).toEqual(logLines);
  expect(
    shown
      .slice(3)
      .map((row) => row.padEnd(columns))
      .join('')
      .trimEnd(),
  ).toBe(`> ${typed}`);
});
