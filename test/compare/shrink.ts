/** Makes a program smaller, for as long as it shows the same sort of difference. */
import { allTimings, type Difference, findDifferences, type Versions } from './differences.js';

export interface Finding {
  readonly program: string;
  readonly difference: Difference;
}

type Edit = (lines: readonly string[], index: number) => string[] | undefined;

/** Outer statements go first, since each of them takes the inner ones with it. */
const edits: readonly Edit[] = [
  withoutService,
  withoutOperatorSteps,
  withFewerRepetitions,
  ...[0, 2, 4, 6, 8].map(withoutStatementAt),
  withoutUnusedNames,
];

export async function shrink(
  finding: Finding,
  versions: Versions,
  matters: (difference: Difference) => boolean,
): Promise<Finding> {
  // The numbers of lives, calls and messages change when a statement is removed.
  const sortOf = ({ kind, name }: Difference) => `${kind} ${name.replace(/\d+/g, '')}`;
  const isAlike = (other: Difference) =>
    sortOf(other) === sortOf(finding.difference) && matters(other);
  const tryProgram = async (program: string, timings?: number): Promise<Finding | undefined> => {
    const [difference] = await findDifferences(program, versions, isAlike, timings);
    return difference && { program, difference };
  };
  let smallest = finding;
  // A step that only a few timings have tried can turn the difference into a race. So all timings
  // confirm the steps, and the next pass takes more timings if they refute one.
  for (let timings = 2; timings <= allTimings;) {
    const steps = await smallerPrograms(smallest.program, (text) => tryProgram(text, timings));
    if (steps.length === 0) break;
    smallest = (await lastConfirmed(steps, tryProgram)) ?? smallest;
    if (smallest.program !== steps.at(-1)) timings *= 2;
  }
  return smallest;
}

type Trial = (program: string) => Promise<Finding | undefined>;

/** Tries each edit on each line, and returns the series of programs that still differ. */
async function smallerPrograms(program: string, trial: Trial): Promise<string[]> {
  const steps: string[] = [];
  let lines = program.split('\n');
  for (const edit of edits) {
    for (let index = lines.length - 1; index >= 0; index--) {
      const smaller = edit(lines, index);
      if (smaller === undefined || !(await trial(smaller.join('\n')))) continue;
      lines = smaller;
      steps.push(smaller.join('\n'));
    }
  }
  return steps;
}

/** Tries the last step, and then searches by bisection. */
async function lastConfirmed(steps: string[], trial: Trial): Promise<Finding | undefined> {
  let confirmed: Finding | undefined;
  for (let low = 0, high = steps.length - 1, next = high; low <= high; next = (low + high) >> 1) {
    const finding = await trial(steps[next] ?? '');
    if (finding) [confirmed, low] = [finding, next + 1];
    else high = next - 1;
  }
  return confirmed;
}

/** Removes the function that begins at this line, and the operator's statements about it. */
function withoutService(lines: readonly string[], index: number): string[] | undefined {
  const name = /^async function (\w+)/.exec(lines[index] ?? '')?.[1];
  if (name === undefined) return undefined;
  return withoutStatement(lines, index)?.filter((line) => !line.includes(`(${name}`));
}

/** Removes several of the operator's statements at once, which saves runs of a long program. */
function withoutOperatorSteps(lines: readonly string[], index: number): string[] | undefined {
  const count = 6;
  const areSteps = lines.slice(index, index + count).every((line) => /^\w.*;$/.test(line));
  return areSteps && index % count === 0 ? lines.toSpliced(index, count) : undefined;
}

function withoutStatementAt(indentation: number): Edit {
  const isStatement = new RegExp(`^ {${indentation}}(?!async function)[^ }]`);
  return (lines, index) =>
    isStatement.test(lines[index] ?? '') ? withoutStatement(lines, index) : undefined;
}

/** Removes a line, or the whole block that it opens. */
function withoutStatement(lines: readonly string[], index: number): string[] | undefined {
  const line = lines[index] ?? '';
  const closing = `${/^ */.exec(line)?.[0]}}`;
  const end = line.endsWith('{')
    ? lines.findIndex((other, at) => at > index && other.startsWith(closing))
    : index;
  return end < 0 ? undefined : lines.toSpliced(index, end - index + 1);
}

function withFewerRepetitions(lines: readonly string[], index: number): string[] | undefined {
  const line = lines[index] ?? '';
  const fewer = line.replace(/(?<=n <= )\d+/, (count) => `${Math.ceil(Number(count) / 4)}`);
  return fewer === line ? undefined : lines.with(index, fewer);
}

/** Removes the names that a service takes from its process, and no longer uses. */
function withoutUnusedNames(lines: readonly string[], index: number): string[] | undefined {
  const names = /^async function \w+\(\{ (.+) \}\)/.exec(lines[index] ?? '')?.[1];
  if (names === undefined) return undefined;
  const words = lines
    .slice(index + 1, lines.indexOf('}', index))
    .join(' ')
    .split(/\W+/);
  const used = names
    .split(', ')
    .filter((name) => words.includes(name))
    .join(', ');
  return used === names ? undefined : lines.with(index, `${lines[index]}`.replace(names, used));
}
