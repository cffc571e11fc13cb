// The direction of imports, which `npm run structure` checks.

/**
 * The parts of each folder below packages/, from the lowest to the highest. A part may import only
 * itself and those before it. `*` stands for all files and folders that its row does not name.
 */
export const layers = {
  '': 'common runtime seed service peer simulator library web grader assisted lab bench *',
  'common/src': '* protocol log options node',
  'common/src/log': 'migrations *',
  'runtime/src': 'version system process ports files keys cli log sockets control *',
  'seed/src': '* store membership voting seed seed-monitor cli',
  'service/src':
    'limits text-memory wire * link members queries topic-lists delivery streams ' +
    'flow publishing maps handover service agent control redis handlers cli',
  'service/src/wire': 'field-checks *',
  'peer/src':
    '* trust settings context neighbors discovery gossip liveness variants console ' +
    'peer-options extensions wired-peer peer prepare-peer with-service cli',
  'peer/src/variants': 'seedless mesh udp files *',
  'simulator/src':
    '* network plans migrations simulator cluster faults properties workloads testing ' +
    'simulation-run metrics-collector run-outcome threads fuzz',
  'library/src': '* testing',
  'web/src': 'axis-ticks colors model read review-messages page *',
  'grader/src': '* history yaml program run grade report course class isolated-process',
  'grader/src/class':
    'similar-hand-ins marks-table uploads saved-grading solution-copies platforms *',
  'grader/src/course':
    'program-file start-command kept-builds compiling-runs course-build built-programs tester * stages',
  'grader/src/class/platforms': 'sheets *',
  'grader/src/grade': 'points student-lookup course-file rubric migrations *',
  'grader/src/program': '* sandbox submission confinement',
  'assisted/src': 'adapters submission values judge run guides * adapt selftest',
  'assisted/src/judge': 'check * checks check-registry',
  'assisted/src/run': 'event-recorder proxy scenario guests *',
  'lab/src': 'cluster studies migrations read-shards parser-fuzzing commands *',
  'lab/src/cluster': 'state processes start',
  'lab/src/studies': 'statistics *',
  'bench/src': '* measuring programs systems questions benchmarks main',
};

const rules = Object.entries(layers).flatMap(([folder, row]) => {
  const names = row.split(' ');
  const start = `^packages/${folder === '' ? '' : `${folder}/`}`;
  const anyOf = (some) => `(${some.join('|')})[/.]`;
  const named = anyOf(names.filter((name) => name !== '*'));
  const pathOf = (name) => start + (name === '*' ? `(?!${named})` : anyOf([name]));
  return names.slice(0, -1).map((name, index) => ({
    name: `upward import from packages/${folder}${folder === '' ? '' : '/'}${name}`,
    comment:
      'Move the imported code down, or change the order in scripts/config/dependency-cruiser.js.',
    severity: 'error',
    from: { path: pathOf(name) },
    to: { path: names.slice(index + 1).map(pathOf) },
  }));
});

export default {
  forbidden: [
    ...rules,
    {
      name: 'the peer reaches into the service',
      comment: 'Use the interface in packages/common/src/node/service.ts.',
      severity: 'error',
      from: { path: '^packages/peer/src/(?!with-service/|cli/(setup|run-peer)\\.)' },
      to: { path: '^packages/service/' },
    },
    {
      name: 'assisted grading is imported outside the commands',
      comment: 'Use the interface in packages/grader/src/grade/grading-method.ts.',
      severity: 'error',
      from: { path: '^packages/(?!assisted/|lab/src/(?!cluster/|studies/))' },
      to: { path: '^packages/assisted/' },
    },
    {
      name: 'files that import each other',
      severity: 'error',
      from: {},
      to: { circular: true },
    },
    {
      name: 'import that cannot be followed',
      severity: 'error',
      from: {},
      to: { couldNotResolve: true },
    },
  ],
  options: {
    includeOnly: '^(packages/\\w+/src/|@hearsay/|\\.)',
    tsPreCompilationDeps: true,
    enhancedResolveOptions: { exportsFields: ['exports'], conditionNames: ['hearsay-source'] },
  },
};
