/**
 * Runs a workflow of GitHub Actions on this machine. Each job starts in an empty folder, and the
 * actions are replaced by what they do to that folder.
 */
import { cpSync, mkdirSync, mkdtempSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { validateWorkflow } from '@action-validator/core';
import { expect } from 'vitest';
import { parse } from 'yaml';
import type { Session } from '../e2e/documents-harness.js';
import { root } from '../kit/folders.js';

/** The version of Node that all recipes name. */
export const recipeNode = 26;

/** Without this step, Ubuntu's runners refuse namespaces. It must not change this machine. */
const allowNamespaces = 'sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0';

interface Step {
  readonly uses?: string;
  readonly with?: Readonly<Record<string, string>>;
  readonly run?: string;
  readonly 'working-directory'?: string;
}

/** The folders of repositories by their names; `own` is the one that has the workflow. */
type Repositories = Readonly<Record<string, string>>;

/** Runs the jobs in their order. Returns a folder with each artifact, and with `summary.md`. */
export async function runWorkflow(
  session: Session,
  text: string,
  repositories: Repositories,
): Promise<string> {
  expect(validateWorkflow(text).errors).toEqual([]);
  const artifacts = mkdtempSync(join(session.folder, 'artifacts-'));
  const jobs: { steps: Step[]; strategy?: { matrix: { part: number[] } } }[] = Object.values(
    parse(text).jobs,
  );
  for (const { steps, strategy } of jobs) {
    for (const part of strategy?.matrix.part ?? [0]) {
      const workspace = mkdtempSync(join(session.folder, 'job-'));
      const filled = JSON.stringify(steps).replace(/\$\{\{ matrix\.part \}\}/g, `${part}`);
      let hasNamespaces = false;
      for (const step of JSON.parse(filled) as Step[]) {
        if (/\blab(\.js)? grade/.test(step.run ?? '')) expect(hasNamespaces, step.run).toBe(true);
        if (step.run === undefined) runAction(step, workspace, artifacts, repositories);
        else if (step.run === allowNamespaces) hasNamespaces = true;
        else await runCommand(session, step, workspace, artifacts);
      }
    }
  }
  return artifacts;
}

async function runCommand(session: Session, step: Step, workspace: string, artifacts: string) {
  // .ci/run installs and builds a fresh clone. That needs the lock file, and makes node_modules.
  const installed = `test -f package-lock.json && ln -s "${root}/node_modules" .`;
  const command = step.run === 'npm ci && npm run build' ? installed : step.run;
  const { exit, transcript } = await session.run(
    `set -e; export GITHUB_STEP_SUMMARY="${artifacts}/summary.md"; ${command}`,
    join(workspace, step['working-directory'] ?? ''),
  );
  expect(exit, transcript).toBe(0);
}

/** Knows only the current major version of each action. */
function runAction(step: Step, workspace: string, artifacts: string, repositories: Repositories) {
  const { repository = 'own', path = '', name = '', pattern = '' } = step.with ?? {};
  const recursive = true;
  switch (step.uses) {
    case 'actions/checkout@v7':
      return cpSync(`${repositories[repository]}`, join(workspace, path), { recursive });
    case 'actions/setup-node@v7':
      return expect(step.with).toEqual({ 'node-version': recipeNode });
    case 'actions/upload-artifact@v7':
      mkdirSync(join(artifacts, name));
      for (const file of path.trim().split('\n')) {
        cpSync(join(workspace, file), join(artifacts, name, basename(file)));
      }
      return;
    case 'actions/download-artifact@v8':
      expect(step.with).toMatchObject({ 'merge-multiple': true });
      for (const artifact of readdirSync(artifacts)) {
        if (!new RegExp(`^${pattern.replace('*', '.*')}$`).test(artifact)) continue;
        cpSync(join(artifacts, artifact), workspace, { recursive });
      }
      return;
    default:
      throw new Error(`${step.uses} is not the current version of a known action`);
  }
}
