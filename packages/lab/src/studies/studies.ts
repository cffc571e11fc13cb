/**
 * All studies by name, in the order of docs/reference/studies.md. To write a study, copy a file
 * such as loss.ts, change it, add it here, and run `npm run build`.
 */
import { attack } from './attack.js';
import { degrees } from './degrees.js';
import { detection } from './detection.js';
import { diffusion } from './diffusion.js';
import { duplicates } from './duplicates.js';
import { loss } from './loss.js';
import { repair } from './repair.js';
import { seeds } from './seeds.js';
import { spread } from './spread.js';
import type { Study } from './study.js';
import { witnesses } from './witnesses.js';

export const studies: Readonly<Record<string, Study>> = {
  degrees,
  spread,
  duplicates,
  loss,
  attack,
  detection,
  witnesses,
  repair,
  seeds,
  diffusion,
};
