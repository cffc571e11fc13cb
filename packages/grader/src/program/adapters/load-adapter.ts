/**
 * Reads adapter files and validates all their templates and placeholders before any program starts.
 */

import { join } from 'node:path';
import { failure, type Result, success } from '@hearsay/common/result';
import { projectFolder } from '@hearsay/runtime/project-folder';
import type { Problem } from '../../yaml/problem.js';
import { parseYaml, readYamlFile, type YamlFile } from '../../yaml/yaml-file.js';
import { type Adapter, adapterSchema, placeholders } from './adapter.js';
import { fillPlaceholders } from './placeholders.js';
import { splitShellWords } from './shell-words.js';
import { compileTemplate } from './template.js';

/** Ten times a long adapter; parsed within a tenth of a second. */
const charactersMax = 32_768;

/** A text of the adapter and its path in the file. */
type TextAtPath = readonly [path: readonly (string | number)[], text: string];

const messageKeys = [
  ...(['register', 'registered', 'list-request', 'connect', 'accepted', 'refused'] as const),
  ...(['liveness-request', 'liveness-reply', 'gossip', 'dead-node'] as const),
];

export function loadAdapter(file: string): Result<Adapter, readonly Problem[]> {
  return checkAdapter(readYamlFile(file, adapterSchema, charactersMax));
}

/** `file` is only used in error messages. */
export function parseAdapter(file: string, text: string): Result<Adapter, readonly Problem[]> {
  return checkAdapter(parseYaml(file, text, adapterSchema, charactersMax));
}

function checkAdapter(
  document: Result<YamlFile<Adapter>, readonly Problem[]>,
): Result<Adapter, readonly Problem[]> {
  if (!document.ok) return document;
  const { value: adapter, problemAt } = document.value;
  const problems = [
    ...messageTemplates(adapter).map(
      ([path, text]) => [path, templateProblem(text, 'whole')] as const,
    ),
    ...lineTemplates(adapter).map(
      ([path, text]) => [path, templateProblem(text, 'within')] as const,
    ),
    ...commandTexts(adapter).map(([path, text]) => [path, placeholderProblem(text)] as const),
    ...commandLines(adapter).map(([path, text]) => {
      const words = splitShellWords(text);
      return [path, words.ok ? undefined : words.error.fix] as const;
    }),
  ].flatMap(([path, fix]) => (fix === undefined ? [] : [problemAt(path, fix)]));
  return problems.length > 0 ? failure(problems) : success(adapter);
}

function templateProblem(text: string, where: 'whole' | 'within'): string | undefined {
  const template = compileTemplate(text, where);
  return template.ok ? undefined : template.error;
}

/** Checks only that the placeholders exist; each node has its own values. */
function placeholderProblem(text: string): string | undefined {
  const filled = fillPlaceholders(text, placeholders);
  return filled.ok ? undefined : filled.error.fix;
}

function messageTemplates({ dialect }: Adapter): TextAtPath[] {
  const lists = (['list', 'list-item'] as const).map(
    (key): TextAtPath => [['dialect', key], dialect[key]],
  );
  const others = messageKeys.flatMap((key) =>
    dialect[key].map((text): TextAtPath => [['dialect', key], text]),
  );
  return [...lists, ...others];
}

function lineTemplates({ lines }: Adapter): TextAtPath[] {
  return Object.entries(lines).flatMap(([role, events]) =>
    Object.entries(events).flatMap(([event, texts]) =>
      texts === undefined || texts === 'never'
        ? []
        : texts.map((text): TextAtPath => [['lines', role, event], text]),
    ),
  );
}

function commandLines(adapter: Adapter): TextAtPath[] {
  const lines = (['seed', 'peer'] as const).flatMap((role) =>
    (['run', 'joining'] as const).map((key) => [[role, key], adapter[role]?.[key]] as const),
  );
  return [[['prepare'], adapter.prepare] as const, ...lines].flatMap(
    ([path, text]): TextAtPath[] => (text === undefined ? [] : [[path, text]]),
  );
}

function commandTexts(adapter: Adapter): TextAtPath[] {
  return [
    ...commandLines(adapter),
    ...(['seed', 'peer'] as const).flatMap((role): TextAtPath[] => {
      const program = adapter[role];
      if (program === undefined) return [];
      const { answers, log, fetching } = program;
      return [
        ...(fetching === undefined ? [] : [[[role, 'fetching'], fetching] satisfies TextAtPath]),
        ...answers.map(({ type }, index): TextAtPath => [[role, 'answers', index, 'type'], type]),
        ...log.map((text): TextAtPath => [[role, 'log'], text]),
      ];
    }),
    ...Object.entries(adapter.environment).map(
      ([name, text]): TextAtPath => [['environment', name], text],
    ),
    ...adapter.replace.map((one, index): TextAtPath => [['replace', index, 'with'], one.with]),
  ];
}

/** The classic program for graphs, which scenarios place among the nodes under test. */
export function classicProgram(): { readonly adapter: Adapter; readonly submission: string } {
  const submission = join(projectFolder, 'packages/lab/reference-graph');
  const adapter = loadAdapter(join(submission, 'classic.yaml'));
  if (!adapter.ok) throw new Error('classic.yaml, which comes with the lab, cannot be read');
  return { adapter: adapter.value, submission };
}
