/** The memory limits of Linux's control groups. Node reads only that of the process's own group. */
import { readFileSync } from 'node:fs';
import { attempt } from '@hearsay/common/result';
import { system } from './system.js';

const mount = '/sys/fs/cgroup';

const readText = (path: string) =>
  system.hasProc ? attempt(() => readFileSync(path, 'utf8')) : undefined;

/** The lowest limit of this process's group and of all groups above it, or Infinity. */
export function controlGroupBytes(read: (path: string) => string | undefined = readText): number {
  const texts: (string | undefined)[] = [];
  const lines = (read('/proc/self/cgroup') ?? '').matchAll(/^\d+:([^:\n]*):(\/.*)$/gm);
  for (const [, controllers = '', path = ''] of lines) {
    if (controllers === '')
      for (const folder of foldersUpFrom(mount, path))
        texts.push(read(`${folder}/memory.max`), read(`${folder}/memory.high`));
    if (!controllers.split(',').includes('memory')) continue;
    for (const folder of foldersUpFrom(`${mount}/memory`, path)) {
      // Version 1 also tells the limits of the groups that a container cannot see.
      const inherited = /^hierarchical_memory_limit (\d+)/m.exec(
        read(`${folder}/memory.stat`) ?? '',
      );
      texts.push(read(`${folder}/memory.limit_in_bytes`), inherited?.[1]);
    }
  }
  return Math.min(...texts.map(Number).filter((bytes) => bytes > 0));
}

/** In a container, the root is often the process's own group, and the other folders are missing. */
function foldersUpFrom(root: string, path: string): string[] {
  const names = path.split('/').filter((name) => name !== '');
  // The process is outside of its namespace's root, whose limit therefore does not apply.
  if (names.includes('..')) return [];
  return [root, ...names.map((_, at) => [root, ...names.slice(0, at + 1)].join('/'))];
}
