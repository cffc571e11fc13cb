/** Vitest runs this before each test file. */
import * as fc from 'fast-check';
import { afterAll, expect } from 'vitest';
import { cleanUpAfterFile } from './clean-up.js';

// Every run tries the same values, so a property fails either always or never.
fc.configureGlobal({ seed: 1 });

// `configureGlobal` replaces all settings, so a file that calls it must pass the former ones too.
afterAll(() => expect(fc.readConfigureGlobal().seed, "fast-check's fixed seed").toBe(1));
afterAll(cleanUpAfterFile);
