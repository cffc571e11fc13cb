/** The entry point of the process that runs a submission's programs in namespaces. */
import { serveTasks } from '@hearsay/grader/isolated-process';

/** Only the task that runs is loaded, so that this process starts quickly. */
const tasks = {
  runScenario: async () => (await import('@hearsay/assisted/run/run-scenario')).runScenario,
  runStages: async () => (await import('@hearsay/grader/course/run-stages')).runStages,
  findStart: async () => (await import('@hearsay/assisted/adapt/find-start')).findStart,
  watchProgram: async () => (await import('@hearsay/assisted/adapt/watch')).watchProgram,
};

serveTasks(tasks);
