/** The checkout, or the installed package. scripts/bundle.js replaces this module. */
import { fileURLToPath } from 'node:url';

/** The project's folder. */
export const projectFolder = fileURLToPath(new URL('../../../', import.meta.url));
