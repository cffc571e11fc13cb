/** Vitest runs this before each test file. */
import fc from 'fast-check';
import { afterAll } from 'vitest';
import { cleanUpAfterFile } from './clean-up.js';

// Every run tries the same values, so a property fails either always or never.
fc.configureGlobal({ seed: 1 });

afterAll(cleanUpAfterFile);
