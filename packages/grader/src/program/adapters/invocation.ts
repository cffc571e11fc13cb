/** Fills in everything in an adapter that says how one node is started. */
import { type Result, success } from '@hearsay/common/result';
import { type Adapter, isLogPerNode, type ProgramConfig } from './adapter.js';
import { fillAllPlaceholders, fillCommand, type PlaceholderValues } from './placeholders.js';

export interface Invocation {
  readonly command: readonly string[];
  readonly answers: readonly PromptAnswer[];
  readonly environment: Readonly<Record<string, string>>;
  /** Relative to the node's folder; `isShared` if other nodes write to the same file. */
  readonly logFiles: readonly { readonly name: string; readonly isShared: boolean }[];
  /** Whether its output is also a log. */
  readonly logsToStdout: boolean;
}

/** The error says what to fix in the adapter. */
export function createInvocation(
  program: ProgramConfig,
  { environment, folder }: Adapter,
  values: PlaceholderValues,
): Result<Invocation, string> {
  const hasNeighbors = program.joining !== undefined && values.neighbors !== undefined;
  const command = fillCommand(
    hasNeighbors ? `${program.run} ${program.joining}` : program.run,
    values,
  );
  const logs = fillAllPlaceholders(program.log, values);
  const types = fillAllPlaceholders(
    program.answers.map(({ type }) => type),
    values,
  );
  const names = Object.keys(environment);
  const variables = fillAllPlaceholders(Object.values(environment), values);
  if (!command.ok) return { ok: false, error: `\`run\`: ${command.error.fix}` };
  if (!logs.ok) return { ok: false, error: `\`log\`: ${logs.error.fix}` };
  if (!types.ok) return { ok: false, error: `\`answers\`: ${types.error.fix}` };
  if (!variables.ok) return { ok: false, error: `\`environment\`: ${variables.error.fix}` };
  return success({
    command: command.value,
    answers: program.answers.map(({ after }, index) => ({
      after,
      type: types.value[index] as string,
    })),
    environment: Object.fromEntries(
      names.map((name, index) => [name, variables.value[index] as string]),
    ),
    logFiles: logs.value.flatMap((name, index) => {
      const isShared = folder === 'shared' && !isLogPerNode(program.log[index] as string);
      return name === 'stdout' ? [] : [{ name, isShared }];
    }),
    logsToStdout: logs.value.includes('stdout'),
  });
}

/** An input line, with its placeholders filled in. */
export interface PromptAnswer {
  /** Part of the prompt; empty if the program reads without asking, once it has the answers before. */
  readonly after: string;
  /** Without the line end. */
  readonly type: string;
}
