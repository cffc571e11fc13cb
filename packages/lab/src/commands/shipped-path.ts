/**
 * Finds the scenarios, adapters and rubrics that come with Hearsay, so that `scenarios/gossip.yaml`
 * also works outside of the checkout. A file of the user's own goes first.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { path, type ValueParser } from '@hearsay/runtime/cli/option-values';
import { projectFolder } from '@hearsay/runtime/project-folder';

const shippedPattern = /^(scenarios|adapters|rubrics|packages[/\\]lab)([/\\]|$)/;

export function ownOrShipped(typed: string): string {
  const shipped = join(projectFolder, typed);
  if (!shippedPattern.test(typed) || existsSync(typed) || !existsSync(shipped)) return typed;
  return shipped;
}

export const shippedPath: ValueParser<string> = (text) => path(ownOrShipped(text));
