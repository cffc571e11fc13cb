import { expect, test } from 'vitest';
import { commandsOf } from './document-blocks.js';
import { Markdown } from './markdown.js';

const contributing = new Markdown('CONTRIBUTING.md');

test('CI runs all commands of CONTRIBUTING.md, since no test of the documents types them', () => {
  const scripts = contributing.blocks.filter(({ info }) => info.startsWith('sh'));
  expect(scripts.length).toBeGreaterThan(0);
  expect(scripts.flatMap(commandsOf)).toEqual([]);
});
