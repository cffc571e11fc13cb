/** All parsers of outside input, with valid samples. A test looks for others in the sources. */
import { labFileParsers } from './lab-file-parsers.js';
import { nodeInputParsers } from './node-input-parsers.js';
import type { Parser } from './parser.js';
import { submissionParsers } from './submission-parsers.js';
import { wireParsers } from './wire-parsers.js';

export const parsers: readonly Parser[] = [
  ...wireParsers,
  ...nodeInputParsers,
  ...labFileParsers,
  ...submissionParsers,
];
