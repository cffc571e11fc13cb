/**
 * Lists the skipped tests in a file, so that .ci/run can fail for them. A test that is not meant to
 * run in CI, such as one for Windows only, is declared inside an `if` instead of being skipped.
 */
import { appendFileSync } from 'node:fs';
import type { Reporter, TestCase, TestModule, Vitest } from 'vitest/node';

export class SkippedTests implements Reporter {
  private namePattern: RegExp | undefined;
  /** Each filter is the name of a tag, with `!` before it if the tag must be absent. */
  private tagFilters: readonly string[] = [];

  constructor(private readonly file: string) {}

  onInit({ config }: Vitest): void {
    this.namePattern = config.testNamePattern;
    this.tagFilters = config.tagsFilter ?? [];
  }

  onTestRunEnd(modules: readonly TestModule[]): void {
    const chosen = modules
      .flatMap(({ children }) => [...children.allTests()])
      .filter((test) => this.isChosen(test));
    const lines = chosen.flatMap((test) => {
      const result = test.result();
      if (result.state !== 'skipped') return [];
      const reason = result.note ?? 'its condition does not hold';
      return `${test.module.relativeModuleId} > ${test.fullName}: ${reason}`;
    });
    const filters = [this.namePattern ?? [], this.tagFilters].flat().join(' and ');
    if (chosen.length === 0) lines.push(`all tests: none matches ${filters}`);
    appendFileSync(this.file, lines.map((line) => `${line.replaceAll('\n', ' ')}\n`).join(''));
  }

  /** Vitest also marks the tests that `-t` or `--tags-filter` leaves out as skipped. */
  private isChosen({ fullName, tags }: TestCase): boolean {
    const fits = (filter: string) =>
      filter.startsWith('!') ? !tags.includes(filter.slice(1)) : tags.includes(filter);
    const hasName = this.namePattern?.test(fullName.replaceAll(' > ', ' ')) ?? true;
    return hasName && this.tagFilters.every(fits);
  }
}
