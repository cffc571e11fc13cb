/**
 * Reads adapter files and validates all their templates and placeholders before any program starts.
 */

import { join } from 'node:path';
import { failure, type Result, success } from '@hearsay/common/result';
import { trySetup } from '@hearsay/grader/program/setup-error';
import { splitShellWords } from '@hearsay/grader/program/shell-words';
import type { Checked, Problem } from '@hearsay/grader/yaml/problem';
import { parseYaml, readYamlFile, type YamlFile } from '@hearsay/grader/yaml/yaml-file';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { type Adapter, adapterSchema, placeholders } from './adapter.js';
import { messageKinds } from './dialect.js';
import { fillPlaceholders } from './placeholders.js';
import { compileTemplate } from './template.js';

/** This is ten times the length of a long adapter, and is parsed within a tenth of a second. */
const charactersMax = 32_768;

const roles = ['seed', 'peer'] as const;

/** A text of the adapter, if it is given, and its path in the file. */
type TextAtPath = readonly [path: readonly PropertyKey[], text: string | undefined];

export function loadAdapter(file: string): Checked<Adapter> {
  return checkAdapter(readYamlFile(file, adapterSchema, charactersMax));
}

/** `file` is only used in error messages. */
export function parseAdapter(file: string, text: string): Checked<Adapter> {
  return checkAdapter(parseYaml(file, text, adapterSchema, charactersMax));
}

function checkAdapter(document: Checked<YamlFile<Adapter>>): Checked<Adapter> {
  if (!document.ok) return document;
  const { value: adapter, problemAt } = document.value;
  const problems: Problem[] = [];
  const check = (texts: Iterable<TextAtPath>, read: (text: string) => Result<unknown, string>) => {
    for (const [path, text] of texts) {
      const result = text === undefined ? undefined : read(text);
      if (result?.ok === false) problems.push(problemAt(path, result.error));
    }
  };
  check(messageTemplates(adapter), (text) => compileTemplate(text, 'whole'));
  check(lineTemplates(adapter), (text) => compileTemplate(text, 'within'));
  // Each node has its own values, so this checks only that the placeholders exist.
  check([...commandLines(adapter), ...otherTextsWithPlaceholders(adapter)], (text) => {
    const filled = trySetup(() => fillPlaceholders(text, placeholders));
    return filled.ok ? filled : failure(filled.error.fix);
  });
  check(commandLines(adapter), splitShellWords);
  return problems.length > 0 ? failure(problems) : success(adapter);
}

function* messageTemplates({ dialect }: Adapter): Generator<TextAtPath> {
  for (const key of new Set(['list', 'list-item', ...messageKinds] as const)) {
    for (const text of [dialect[key]].flat()) yield [['dialect', key], text];
  }
}

function* lineTemplates({ lines }: Adapter): Generator<TextAtPath> {
  for (const role of roles) {
    for (const [event, texts = []] of Object.entries(lines[role])) {
      if (texts !== 'never') for (const text of texts) yield [['lines', role, event], text];
    }
  }
}

function* commandLines(adapter: Adapter): Generator<TextAtPath> {
  yield [['prepare'], adapter.prepare];
  for (const role of roles) {
    for (const key of ['run', 'joining'] as const) yield [[role, key], adapter[role]?.[key]];
  }
}

function* otherTextsWithPlaceholders(adapter: Adapter): Generator<TextAtPath> {
  for (const role of roles) {
    const { answers = [], log = [], fetching } = adapter[role] ?? {};
    yield [[role, 'fetching'], fetching];
    for (const [index, { type }] of answers.entries())
      yield [[role, 'answers', index, 'type'], type];
    for (const text of log) yield [[role, 'log'], text];
  }
  for (const [name, text] of Object.entries(adapter.environment))
    yield [['environment', name], text];
  for (const [index, one] of adapter.replace.entries())
    yield [['replace', index, 'with'], one.with];
}

/** The classic program for graphs, which scenarios place among the nodes under test. */
export function classicProgram(): { readonly adapter: Adapter; readonly submission: string } {
  const submission = join(projectFolder, 'packages/lab/reference-graph');
  const adapter = loadAdapter(join(submission, 'classic.yaml'));
  if (!adapter.ok) throw new Error('classic.yaml, which comes with the grader, cannot be read');
  return { adapter: adapter.value, submission };
}
