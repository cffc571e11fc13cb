// npm's `prepare` hook: builds dist/ after `npm ci`, before `npm pack`, and for an install from
// git. It checks no types, so it takes seconds. A package also gets the API reference as a website.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isBundled } from './readiness.js';

const root = fileURLToPath(new URL('..', import.meta.url));

// `npm ci --omit=dev` installs no bundler.
const canBundle = existsSync(join(root, 'node_modules', 'esbuild'));

// For a global install from git, npm installs no tools, and would leave a link to a deleted clone.
if (!canBundle && process.env.npm_config_global === 'true') {
  process.stderr.write(
    'hearsay: npm cannot build it during a global install. ' +
      'Run `npm pack` in a clone, and install that archive with -g\n',
  );
  process.exit(2);
}

if (canBundle && !isBundled(root)) await import('./bundle.js');
// For an install from git, npm runs `npm install` in its clone, even during the user's `npm ci`.
if (canBundle && process.env.npm_command !== 'ci') await import('./api-docs.js');
