/**
 * Makes the archive with the command of learning-platforms.md, and grades with it as each platform
 * does: by the document's own script, in the folders and with the variables that it provides.
 */
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { platformScripts } from '../document-blocks.js';
import { Session } from '../e2e/documents-harness.js';
import { Markdown } from '../markdown.js';
import { handIn, setUpCourse } from './documents-course.js';
import { recipeNode, runWorkflow } from './documents-workflow.js';

const { blocks } = new Markdown('docs/guides/learning-platforms.md');
const session = new Session();
const at = (...path: string[]): string => join(session.folder, ...path);
const read = (...path: string[]): string => readFileSync(at(...path), 'utf8');
const scriptOf = (info: string): string =>
  `${blocks.find((block) => block.info === info)?.lines.join('\n')}\n`;

async function type(command: string, folder = session.folder): Promise<void> {
  const { exit, transcript } = await session.run(command, folder);
  expect(exit, transcript).toBe(0);
}

/** A student's checkout, without an adapter of its own. */
function checkOut(name: string): string {
  handIn(at(name));
  rmSync(at(name, 'adapter.yaml'));
  return at(name);
}

beforeAll(async () => {
  const project = setUpCourse(session.folder);
  const lines = blocks.flatMap((block) => block.lines);
  await type(`${lines.find((line) => line.includes(' lab gradescope '))}`, project);
  // This does not restore the permissions of the files, nor does an upload to GitHub.
  await type('python3 -m zipfile -e hearsay/autograder.zip autograder/source');
  rmSync(project, { recursive: true });
});
afterAll(() => session.end());

test('Gradescope gets the points from the unpacked archive', async () => {
  checkOut('autograder/submission');
  mkdirSync(at('autograder/results'));
  const script = read('autograder/source/run_autograder');
  writeFileSync(at('run_autograder'), script.replaceAll('/autograder', at('autograder')));
  await type('bash run_autograder');
  expect(JSON.parse(read('autograder/results/results.json'))).toMatchObject({ score: 100 });
});

/** Runs the script of a bundle in the student's checkout, as the runner of Classroom 50 does. */
async function runClassroom50(name: string, checkout: string, hasAdapter: boolean) {
  cpSync(at('autograder/source/hearsay'), at(name, 'hearsay'), { recursive: true });
  if (!hasAdapter) rmSync(at(name, 'hearsay/course/adapter.yaml'));
  writeFileSync(at(name, 'autograder.py'), scriptOf(platformScripts.classroom50));
  const variables =
    'RUNNER_ENVIRONMENT= CLASSROOM=networks ASSIGNMENT=gossip OWNER=kim ' +
    'ASSIGNMENT_TYPE=individual SUBMISSION_TAG=submit/1 ' +
    'COMMIT_URL=https://example.org/c RELEASE_URL=https://example.org/r';
  return session.run(`${variables} python3 ${at(name, 'autograder.py')}`, checkout);
}

test('Classroom 50 finds the points in the checkout', async () => {
  const { exit, transcript } = await runClassroom50('bundle', checkOut('kim'), true);
  expect(exit, transcript).toBe(0);
  expect(JSON.parse(read('kim/result.json'))).toMatchObject({
    schema: 'classroom50/result/v1',
    classroom: 'networks',
    assignment: 'gossip',
    owner: 'kim',
    score: 100,
    'max-score': 100,
  });
});

test("Classroom 50 gets an error and no points if a submission's own adapter does not fit", async () => {
  handIn(at('empty'));
  rmSync(at('empty/peer.py'));
  const { exit, stdout, transcript } = await runClassroom50('other-bundle', at('empty'), false);
  expect(exit, transcript).toBe(1);
  expect(stdout).toContain('not graded');
  expect(existsSync(at('empty/result.json'))).toBe(false);
});

test('the GitHub workflow shows the points, and uploads the report', async () => {
  const artifacts = await runWorkflow(session, scriptOf(platformScripts.github), {
    own: checkOut('github'),
    'YOUR-COURSE/grader': at('autograder/source/hearsay'),
  });
  expect(readFileSync(join(artifacts, 'summary.md'), 'utf8')).toContain('100 of 100');
  expect(readdirSync(join(artifacts, 'report'))).toEqual([
    'junit.xml',
    'network.html',
    'report.html',
  ]);
});

test('the GitLab job leaves its artifacts in the folder of the project', async () => {
  const { image, script, artifacts } = parse(scriptOf(platformScripts.gitlab)).grade;
  expect(image).toBe(`node:${recipeNode}`);
  const repository = at('YOUR-COURSE/grader.git');
  cpSync(at('autograder/source/hearsay'), repository, { recursive: true });
  const git = 'git -c user.name=test -c user.email=test@example.org -c commit.gpgsign=false';
  await type(`git init -q && git add -A && ${git} commit -qm test`, repository);
  const commands = script.join('\n').replace('https://gitlab.example', `file://${session.folder}`);
  const checkout = checkOut('gitlab');
  await type(`set -e; export CI_PROJECT_DIR=${checkout} TMPDIR=${at()}\n${commands}`, checkout);
  for (const path of artifacts.paths) expect(read('gitlab', path)).toMatch(/^<!doctype html>/i);
  expect(read('gitlab', artifacts.reports.junit)).toMatch(/<testsuites .*tests="1" failures="0"/);
});
