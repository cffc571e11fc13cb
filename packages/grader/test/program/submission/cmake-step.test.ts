/** The grader configures a CMake project as the student has done before the build command. */
import { expect, test } from 'vitest';
import { folderWith, scratchFolder } from '../../../../../test/kit/folders.js';
import { cmakeConfiguration } from '../../../src/program/submission/cmake-step.js';
import { readSource } from '../../../src/program/submission/source.js';

const presets = (...buildPresets: object[]) => `\ufeff${JSON.stringify({ buildPresets })}`;
const files = {
  'CMakeLists.txt': '',
  'CMakePresets.json': presets({ name: 'all', configurePreset: 'dev' }),
  'CMakeUserPresets.json': presets({ name: 'mine', inherits: ['mine', 'all'] }),
  'sub/CMakeLists.txt': '',
  'sub/CMakePresets.json': presets({ name: 'all', configurePreset: 'inner' }),
};

test.each([
  ['cmake --build --preset all', 'cmake -S . --preset dev'],
  ['cmake --build -j 2 --preset=mine', 'cmake -S . --preset dev'],
  ['sh -c cd sub && cmake --build --preset all', 'cmake -S sub --preset inner'],
  ['cmake --build out --target seed', 'cmake -S . -B out'],
  ['sh -c cd sub && cmake --build out', 'cmake -S sub -B sub/out'],
  ['sh -c cmake --preset dev && cmake --build --preset all', undefined],
  ['make', undefined],
])('`%s` needs `%s` first', async (command, step) => {
  const source = await readSource(folderWith(files), scratchFolder());
  expect(cmakeConfiguration(source, command.split(' '))?.join(' ')).toBe(step);
});
