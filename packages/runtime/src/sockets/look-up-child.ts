/** Asks the system's resolver in a child process, which never keeps its parent from exiting. */
import { basename } from 'node:path';
import { failure, type Result } from '@hearsay/common/result';

type Answer = Result<readonly string[], string>;

const stopped = failure('EAI_AGAIN');

/** The child ends with its parent. It needs a signal, since `exit` would wait for the resolver. */
const program = `
  const end = () => process.kill(process.pid, 'SIGKILL');
  process.on('disconnect', end);
  if (!process.connected) end();
  require('node:dns').lookup(process.argv[1], { all: true }, (error, all) => {
    const value = all?.map(({ address }) => address);
    process.send(error ? { ok: false, error: error.code } : { ok: true, value }, end);
  });`;

/** Resolves with undefined if no child can be started, or if it fails. */
export async function lookUpInChild(host: string): Promise<Answer | undefined> {
  // An application that is packed into one executable would start itself again.
  if (!/^node(?:js)?[\d.-]*$/.test(basename(process.execPath))) return undefined;
  // With NODE_OPTIONS, the child would load the application's agents, or open a debugger's port.
  const variables = Object.entries(process.env).filter(([name]) => !name.startsWith('NODE_'));
  try {
    const { spawn } = await import('node:child_process');
    return await new Promise((resolve) => {
      const child = spawn(process.execPath, ['--eval', program, '--', host], {
        env: Object.fromEntries(variables),
        stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
      });
      child.on('message', (answer) => resolve(answer as Answer));
      child.on('error', () => resolve(undefined));
      // A supervisor may stop all processes of a service at once, and the parent then exits too.
      child.on('close', (_code, signal) => resolve(signal ? stopped : undefined));
      child.unref();
      child.channel?.unref();
    });
  } catch {
    return undefined;
  }
}
