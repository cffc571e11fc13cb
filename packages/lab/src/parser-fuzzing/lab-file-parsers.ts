/** The parsers of the files that staff write for the lab, and of those that it has stored. */
import { dirname } from 'node:path';
import { gzipSync } from 'node:zlib';
import { parseAdapter } from '@hearsay/assisted/adapters/load-adapter';
import { loadRubric } from '@hearsay/assisted/grading/rubric-file';
import { parseScenario } from '@hearsay/assisted/run/scenario/load-scenarios';
import { withLastSettings } from '@hearsay/grader/class/class-settings';
import { HandInRecord } from '@hearsay/grader/class/hand-in-record';
import { readGradebook } from '@hearsay/grader/class/platforms/sheets/canvas-gradebook';
import { fillSheet } from '@hearsay/grader/class/platforms/sheets/grade-sheet';
import { readWorksheet } from '@hearsay/grader/class/platforms/sheets/moodle-worksheet';
import { loadReports, loadSavedGrading } from '@hearsay/grader/class/saved-grading';
import { loadProgramFile } from '@hearsay/grader/course/program-file';
import { loadCorrections } from '@hearsay/grader/grade/corrections';
import { isCourseFile, loadCourse } from '@hearsay/grader/grade/course-file';
import type { Rubric } from '@hearsay/grader/grade/rubric';
import { cmakeConfiguration } from '@hearsay/grader/program/submission/cmake-step';
import { readSource } from '@hearsay/grader/program/submission/source';
import { parsedCharactersMax } from '@hearsay/grader/yaml/syntax-correction';
import { parseYaml } from '@hearsay/grader/yaml/yaml-file';
import { storedPlanSchema } from '@hearsay/simulator/migrations/stored-plan';
import { planCharactersMax } from '@hearsay/simulator/plans/plan';
import { parseLink } from '@hearsay/web/page/view';
import { readEventsFile } from '@hearsay/web/read/events-file';
import { readShards } from '../read-shards.js';
import { bytesOf, type Parser, scratchFile, scratchFolder } from './parser.js';

/** Twice what the search for a YAML mistake parses, which takes over 100 ms on a slow machine. */
const yamlCharacters = 2 * parsedCharactersMax;

const rubric: Rubric = {
  title: 'T',
  items: [
    { id: 'a', item: 'A', points: 2, formerly: ['Both'], shownBy: [] },
    { id: 'b', item: 'B', points: 1, formerly: ['Both'], shownBy: [] },
  ],
};
const submissions = [{ student: 'Kim Jun', aliases: ['Kim'] }];

export const labFileParsers: readonly Parser[] = [
  {
    name: 'scenario',
    accepts: (text) => parseScenario('scenario.yaml', text).ok,
    allowedCharacters: yamlCharacters,
    samples: [
      'title: T\nnetwork: { peers: 3, links: [1-2, 2-3], classic: peer 2 }\nsteps:\n' +
        '  - start: everything\n  - { invite: guests 1-2, manner: mute }\n' +
        '  - cut: [peers 1-2, peer 3]\n  - { expect: keeps-running, rule: A8 }\n',
      'title: T\nnetwork: { files: [{ name: a.txt, bytes: 9, at: peers 1-2 }] }\n' +
        'steps: [{ start: peers }, { fetch: a.txt, at: peer 3 }, { expect: keeps-running }]\n',
      'title: T\nnetwork: { seeds: 3, peers: 4 }\nsteps:\n  - start: everything\n' +
        '  - expect: removed\n    about: peer 2\n    rule: A12\n    within: 5 liveness + 3s\n',
    ],
  },
  {
    name: 'adapter',
    accepts: (text) => parseAdapter('adapter.yaml', text).ok,
    allowedCharacters: yamlCharacters,
    samples: [
      'name: A\npeer: { run: "node peer.js {port}", log: "log_{port}.txt" }\n' +
        'timing: { gossip: 5s, strikes: 3 }\nlimits: { memory: 512 }\n' +
        'lines: { peer: { made: "Made {message}" } }\n',
      'name: A\npeer:\n  run: a "b c" \'{ip}\'\ndialect:\n  gossip: /(?<time>\\d+):(?<text>.+)/\n',
    ],
  },
  {
    name: 'rubric',
    isCostly: true,
    accepts: (text) => {
      scratchFile('s.yaml', 'title: T\nsteps: [{ start: peers }, { expect: listens, rule: A1 }]');
      return loadRubric(scratchFile('rubric.yaml', text)).ok;
    },
    allowedCharacters: yamlCharacters,
    samples: [
      'title: T\nscenarios: .\nitems:\n' +
        '  - { id: a, item: A, formerly: [B], points: 2, shown-by: [s/listens] }\n',
    ],
  },
  {
    name: 'course',
    isCostly: true,
    accepts: (text) => {
      const file = scratchFile('course.yaml', text);
      return isCourseFile(file) && loadCourse(file).ok;
    },
    allowedCharacters: yamlCharacters,
    samples: ['title: A course on networks\nedition: 2025\npoints: { logs: 2 }\nhidden: [logs]\n'],
  },
  {
    name: 'program',
    isCostly: true,
    accepts: (text) => loadProgramFile(dirname(scratchFile('program.yaml', text))).ok,
    allowedCharacters: yamlCharacters,
    samples: ['seed: { build: make "a b", run: ./seed }\npeer:\n  run: python3 peer.py\n'],
  },
  {
    name: 'presets of CMake',
    isCostly: true,
    accepts: async (text) => {
      const folder = dirname(scratchFile('CMakePresets.json', text));
      const source = await readSource(folder, '');
      return cmakeConfiguration(source, ['cmake', '--build', '--preset', 'a'])?.at(-1) !== 'a';
    },
    samples: [
      '{"buildPresets":[{"name":"a","inherits":["b"]},{"name":"b","configurePreset":"c"}]}',
    ],
  },
  {
    name: 'corrections',
    isCostly: true,
    accepts: (text) =>
      loadCorrections(scratchFile('corrections.yaml', text), rubric, { submissions, areAll: true })
        .ok,
    allowedCharacters: yamlCharacters,
    samples: ['a', 'Both'].map((item) => `Kim:\n  ${item}:\n    points: 1.5\n    because: Seen.\n`),
  },
  {
    name: 'plan',
    isCostly: true,
    accepts: (text) => parseYaml('plan.yaml', text, storedPlanSchema, planCharactersMax).ok,
    allowedCharacters: yamlCharacters,
    samples: [
      'peers: 4\nnetwork: { latencyMs: [1, 20] }\nchurn: { sessionMs: 9 }\n',
      'faults:\n  - { kind: cut, atMs: 1, forMs: 4, from: [peer 1], to: [seed 2] }\n',
      '{"seed":{"decide":"majority"},"files":{"count":1,"bytes":[0,9]}}',
    ],
  },
  {
    name: 'worksheet',
    accepts: (text) => {
      const read = text.includes('Section') ? readGradebook : readWorksheet;
      const worksheet = read(bytesOf(text), 'Gossip');
      const claim = { student: 'Kim Jun', ids: ['7'], names: ['Kim Jun'] };
      const grade = { ...claim, earned: 3, possible: 4, feedback: ['Good.'] };
      return worksheet.ok && fillSheet(worksheet.value, [grade]).filled > 0;
    },
    // The CSV library takes ten times as long for a row with too few cells.
    allowedCharacters: 2_000_000,
    samples: [
      '\xef\xbb\xbfIdentifier,Full name,Status,Grade,Maximum Grade,Feedback\r\n' +
        'Participant 7,Kim Jun,"a, b",,10.00,=1\r\n',
      'Student,ID,Section,Gossip (5)\nPoints Possible,,,10.00\n"Kim, Jun",7,A,\n',
      'sep=;\nID;Name;Status;Grade;Maximum;Feedback\n\n7;Kim Jun;a;"1,5";"10,00";\n',
    ],
  },
  {
    name: 'events file',
    allowedCharacters: 200_000,
    accepts: (text) => {
      const runs = readEventsFile(scratchFile('events.ndjson', text));
      return runs.ok && runs.value.every(({ recording }) => recording.overview(true));
    },
    samples: [
      '{"format":"hearsay-events","version":1,"run":"a","title":"","subject":"","folder":"",' +
        '"endMs":9,"notes":[],"verdicts":[]}\n' +
        '{"atMs":1,"node":"peer 1","role":"peer","kind":"link","other":"peer 2","place":""}\n' +
        '{"atMs":2,"node":"peer 2","kind":"receive","other":"peer 1","message":"m","place":""}\n' +
        '{"atMs":3,"node":"seed 1","kind":"status","peers":["peer 1"],"count":1,"place":""}\n',
    ],
  },
  {
    name: 'page link',
    accepts: (text) => parseLink(text).seconds !== undefined,
    samples: ['#t=1.5&run=a&node=127.0.0.1%3A6001&tab=seeds&aligned=1&evidence=2'],
  },
  {
    name: 'class folder',
    allowedCharacters: 20_000,
    isCostly: true,
    accepts: acceptsInClassFolder,
    samples: [
      '{"version":1,"rubric":"../ours.yaml"}',
      '{"runHash":"a","trouble":null}',
      '{"version":1,"entries":[{"student":"Kim","handIn":"a","corrected":{"b":"c"}}]}',
      '{"command":"fuzz","shard":{"number":1,"count":1},"job":{"rng":1},"results":[]}',
      '{"id":"a","folder":"a","factsCount":1,"outcomes":[{"evidence":[0]}]}\n{"atMs":1}\n',
    ],
  },
];

/** Whether the text is valid as one of the files that `lab grade-all` stores. */
async function acceptsInClassFolder(text: string): Promise<boolean> {
  const folder = scratchFolder();
  if (text.includes('factsCount')) {
    scratchFile('reports.jsonl.gz', gzipSync(text));
    // Its callers expect it to throw.
    return (await loadReports(folder).catch(() => [])).length > 0;
  }
  for (const name of ['settings.json', 'memory.json', 'shard.json', 'hand-ins.json'])
    scratchFile(name, text);
  const none = { adapter: undefined, rubric: undefined, corrections: undefined };
  return [
    withLastSettings(none, folder).rubric,
    loadSavedGrading(folder, 'a'),
    readShards([folder]).ok,
    new HandInRecord(folder).handInOf('Kim'),
  ].some(Boolean);
}
