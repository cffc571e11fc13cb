/** Ends what a test has begun. Every fixture of the kit uses this, so tests need no hooks. */
import { onTestFinished, TestRunner } from 'vitest';

type Action = () => void | Promise<void>;

const afterFile: Action[] = [];

/**
 * Runs an action after the current test. Outside a test, and in tests that run concurrently, it
 * runs after the whole file. The action that was given last runs first.
 */
export function cleanUpLater(action: Action): void {
  const test = TestRunner.getCurrentTest();
  if (test === undefined || test.concurrent) afterFile.unshift(action);
  else onTestFinished(action);
}

export async function cleanUpAfterFile(): Promise<void> {
  for (const action of afterFile.splice(0)) await action();
}
