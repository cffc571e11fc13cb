/** Each parser in the sources runs when the fuzzer's samples are read. V8 counts the calls. */
import { Session } from 'node:inspector/promises';
import { relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { findParsers, packages, parsersIn } from './find-parsers.js';

const oneValue = 'checks the value of one flag by a fixed pattern or another parser';
const knownCertificate = 'reads a certificate that the node has made or has already read';

/** What looks like a parser and is not fuzzed, with the reason. */
const exceptions: Readonly<Record<string, string>> = {
  'common/src/options/node-options.ts parseNetworkName': oneValue,
  'assisted/src/adapt/start-repairs.ts withField': 'reads the JSON that it has just written',
  'grader/src/class/migrations/edited-stage.ts gradedEdition':
    'after any error, the submission runs again',
  'grader/src/class/migrations/stage-hashes.ts migrateStageResults':
    'reads a file that comes with the lab',
  'assisted/src/migrations/run-hashes.ts withFormerTexts': 'reads a file that comes with the lab',
  'grader/src/class/solution-copies.ts copyWarnings': 'it parses a file that the build has written',
  'assisted/src/migrations/shipped-names.ts readShippedItems':
    'reads the rubrics that come with the lab',
  'assisted/src/selftest/submission-selftest.ts loadKnownSubmissions':
    "reads the self-test's own files",
  'assisted/src/selftest/selftest.ts loadVariations': "reads the self-test's own files",
  'assisted/src/adapters/load-adapter.ts loadAdapter': 'is the parser `adapter` for a file',
  'grader/src/program/submission/node-modules.ts commandsOf': 'skips a package after any error',
  'lab/src/commands/sim.ts simCommand': 'runs a plan; the parser `plan` has its schema',
  'lab/src/commands/gradescope.ts parsePackages': oneValue,
  'lab/src/commands/grading.ts parseShipped': oneValue,
  'lab/src/commands/watch.ts parsePageName': oneValue,
  'service/src/cli/control-command.ts parsePeer': oneValue,
  'service/src/cli/control-main.ts parseDeleted': oneValue,
  'peer/src/cli/get.ts parseSha256': oneValue,
  'service/src/cli/map.ts readValue': 'gives one argument to JSON.parse, and catches its error',
  'common/src/options/service-options.ts parseRetention': oneValue,
  'simulator/src/plans/plan.ts parsePlan': 'applies that schema to an object of the program',
  'assisted/src/run/recording.ts loadRecording': 'after any error, the scenario runs again',
  'assisted/src/run/replay.ts asStored': 'reads the JSON that it has just written',
  'assisted/src/submission/build.ts splitIgnoringLineEnds': 'splits at a fixed text',
  'runtime/src/keys/x509.ts issueCertificate': 'reads the certificate that it has made',
  'runtime/src/keys/chains.ts asTrustAnchor': knownCertificate,
  'runtime/src/sockets/tls-transport.ts TlsTransport': knownCertificate,
  'runtime/src/sockets/tls-transport.ts isAuthorized': knownCertificate,
  'runtime/src/version.ts version': 'reads package.json',
  'seed/src/cli/setup.ts keepKey':
    'gives two values of `seed data` to OpenSSL, as `key files` does',
  'web/src/page/main.ts data': 'reads the data that the lab has put into the page',
};

/** The functions that run for the samples, as `common/src/address.ts parseIp`. */
async function functionsOfSamples(): Promise<Set<string>> {
  const session = new Session();
  session.connect();
  await session.post('Profiler.enable');
  await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: false });
  const { parsers } = await import('@hearsay/lab/parser-fuzzing/parsers');
  const { removeScratchFolder } = await import('@hearsay/lab/parser-fuzzing/parser');
  // This resets the counts, so that calls during the import do not count.
  await session.post('Profiler.takePreciseCoverage');
  for (const { accepts, samples } of parsers) for (const sample of samples) await accepts(sample);
  const { result } = await session.post('Profiler.takePreciseCoverage');
  session.disconnect();
  removeScratchFolder();
  const names = result.flatMap(({ url, functions }) => {
    const path = relative(packages, url.startsWith('file:') ? fileURLToPath(url) : url);
    // Tests run the compiler's output, in which the functions have the same names.
    const source = path.replaceAll(sep, '/').replace(/\/dist\/(.+)\.js$/, '/src/$1.ts');
    return functions
      .filter(({ ranges }) => (ranges[0]?.count ?? 0) > 0)
      .map(({ functionName }) => `${source} ${functionName}`);
  });
  return new Set(names);
}

test('the samples reach every parser: add a new one to src/parser-fuzzing, with samples', async () => {
  const called = await functionsOfSamples();
  const found = findParsers();
  const missed = found.filter(({ path, functions }) =>
    functions.every((name) => !called.has(`${path} ${name}`)),
  );
  expect(found.length).toBeGreaterThan(100);
  expect(missed.map(({ path, name }) => `${path} ${name}`).sort()).toEqual(
    Object.keys(exceptions).sort(),
  );
});

test('a parser is found by its name or by what it calls, and other code is not', () => {
  const source = `
/** Unlike JSON.parse(text), it never throws. */
export function formatVote(vote: Vote): string {}
export function decodeVote(text: string): Vote {}
const parseRow = (row: string) => row.split(',');
function readHeader(bytes: Uint8Array): number {}
function readFolder(path: string): string[] {}
export async function restore(path: string) {
  return JSON.parse(await readFile(path));
}
class VoteSplitter {}
`;
  expect(parsersIn(source).map(({ name }) => name)).toEqual([
    'decodeVote',
    'parseRow',
    'readHeader',
    'restore',
    'VoteSplitter',
  ]);
});
