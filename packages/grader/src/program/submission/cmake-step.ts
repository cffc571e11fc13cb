/** Finds the step that the student has typed before a command such as `cmake --build build`. */
import { basename, join, posix } from 'node:path';
import { attempt } from '@hearsay/common/result';
import { startOf } from './build-products.js';
import { filesOf, type Source } from './source.js';

export function cmakeConfiguration(source: Source, command: readonly string[]) {
  const line = command.join(' ');
  const [, before = '', tool] = /^(.*?)\b(cmake --build|make|ninja)\b/s.exec(line) ?? [];
  if (tool === undefined || /\bcmake (?!--build)/.test(line)) return undefined;
  const [, current = '.'] = /\bcd ([^\s;&]+)/.exec(before) ?? [];
  const [, preset] = /--preset[ =]([^\s;&]+)/.exec(line) ?? [];
  if (preset !== undefined)
    return ['cmake', '-S', current, '--preset', configurePreset(source, current, preset) ?? preset];
  const [, named = '.'] = /(?:--build |\s-C ?)([^\s;&-][^\s;&]*)/.exec(line) ?? [];
  const folder = posix.isAbsolute(named) ? named : posix.join(current, named);
  const wasConfigured = source.products.includes(posix.join(folder, 'CMakeCache.txt'));
  if (!wasConfigured && tool !== 'cmake --build') return undefined;
  const lists = filesOf(source.entries).filter((path) => basename(path) === 'CMakeLists.txt');
  const list = lists.find((path) => path === posix.join(folder, '../CMakeLists.txt')) ?? lists[0];
  if (list === undefined) return undefined;
  const generator = tool === 'ninja' ? ['-G', 'Ninja'] : [];
  return ['cmake', '-S', posix.dirname(list), '-B', folder, ...generator];
}

interface BuildPreset {
  readonly name?: unknown;
  readonly configurePreset?: unknown;
  readonly inherits?: unknown;
}

/** A build preset may inherit its configure preset, also from another file. */
function configurePreset({ root, entries }: Source, folder: string, name: string) {
  const presets = filesOf(entries)
    .filter((path) => /presets?\b.*\.json$/i.test(path))
    .filter((path) => !posix.relative(folder, path).startsWith('..'))
    .flatMap((path): (BuildPreset | null)[] => {
      const text = startOf(join(root, path), 1_048_576).replace(/^\xef\xbb\xbf/, '');
      return attempt(() => JSON.parse(text).buildPresets) ?? [];
    });
  // The loop also visits the names that it adds.
  const names = new Set<unknown>([name]);
  for (const one of names) {
    const { configurePreset, inherits = [] } = presets.find((each) => each?.name === one) ?? {};
    if (typeof configurePreset === 'string') return configurePreset;
    for (const parent of [inherits].flat()) names.add(parent);
  }
  return undefined;
}
