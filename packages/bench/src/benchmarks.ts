/**
 * All benchmarks. Each has the same name as its file in questions/, by which the process of a trial
 * finds it.
 *
 * To compare another system, wrap it as a `System` in systems/, and add it to the table of systems
 * in the benchmark's file. If it must be installed, also name it in installed.ts.
 *
 * Within a round, the systems are measured one after another, each in a new process. All processes
 * inherit Node's flags, so `node --cpu-prof packages/bench/bin/bench.js pubsub` writes a CPU
 * profile for each of them.
 */

import type { Benchmark } from './benchmark.js';
import { agent } from './questions/agent.js';
import { busy } from './questions/busy.js';
import { datagrams } from './questions/datagrams.js';
import { detection } from './questions/detection.js';
import { dissemination } from './questions/dissemination.js';
import { encryption } from './questions/encryption.js';
import { files } from './questions/files.js';
import { maps } from './questions/maps.js';
import { parts } from './questions/parts.js';
import { processes } from './questions/processes.js';
import { pubsub } from './questions/pubsub.js';
import { redis } from './questions/redis.js';
import { rest } from './questions/rest.js';
import { scaling } from './questions/scaling.js';
import { seeds } from './questions/seeds.js';

export const benchmarks: Readonly<Record<string, Benchmark>> = {
  pubsub,
  busy,
  redis,
  maps,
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
