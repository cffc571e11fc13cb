// npm's `prepare` hook: builds dist/ before `npm pack`, for an install from git, and after
// `npm ci`. It checks no types, so it takes seconds.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isBundled } from './readiness.js';

const root = fileURLToPath(new URL('..', import.meta.url));

// `npm ci --omit=dev` installs no bundler.
const canBundle = existsSync(join(root, 'node_modules', 'esbuild'));

if (canBundle && !isBundled(root)) await import('./bundle.js');
