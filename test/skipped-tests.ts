/**
 * Lists the skipped tests in a file, so that .ci/run can fail for them. A test that is not meant to
 * run in CI, such as one for Windows only, is declared inside an `if` instead of being skipped.
 */
import { appendFileSync } from 'node:fs';
import type { Reporter, TestModule, Vitest } from 'vitest/node';

export class SkippedTests implements Reporter {
  private namePattern: RegExp | undefined;

  constructor(private readonly file: string) {}

  onInit({ config }: Vitest): void {
    this.namePattern = config.testNamePattern;
  }

  onTestRunEnd(modules: readonly TestModule[]): void {
    // Vitest also marks the tests that `-t` leaves out as skipped.
    const chosen = modules
      .flatMap(({ children }) => [...children.allTests()])
      .filter(({ fullName }) => this.namePattern?.test(fullName.replaceAll(' > ', ' ')) ?? true);
    const lines = chosen.flatMap((test) => {
      const result = test.result();
      if (result.state !== 'skipped') return [];
      const reason = result.note ?? 'its condition does not hold';
      return `${test.module.relativeModuleId} > ${test.fullName}: ${reason}`;
    });
    if (chosen.length === 0) lines.push(`all tests: none matches ${this.namePattern}`);
    appendFileSync(this.file, lines.map((line) => `${line.replaceAll('\n', ' ')}\n`).join(''));
  }
}
