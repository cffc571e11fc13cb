/** The module of a process in a namespace. scripts/bundle.js replaces this one. */
export const isolatedEntry = new URL('../../isolated-process.js', import.meta.url);
