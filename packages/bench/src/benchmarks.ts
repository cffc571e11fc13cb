/** All benchmarks by name, in the order of docs/PERFORMANCE.md. */
import { agent } from './agent/agent.js';
import type { Benchmark } from './benchmark.js';
import { datagrams } from './datagrams/datagrams.js';
import { detection } from './detection/detection.js';
import { dissemination } from './dissemination/dissemination.js';
import { encryption } from './encryption/encryption.js';
import { files } from './files/files.js';
import { parts } from './parts/parts.js';
import { processes } from './processes/processes.js';
import { rest } from './rest/rest.js';
import { scaling } from './scaling/scaling.js';
import { seeds } from './seeds/seeds.js';

export const benchmarks: Readonly<Record<string, Benchmark>> = {
  dissemination,
  encryption,
  datagrams,
  files,
  processes,
  agent,
  detection,
  rest,
  seeds,
  parts,
  scaling,
};
