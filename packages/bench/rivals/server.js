// Starts the server of a broker, which ends with this process.
import { spawn } from 'node:child_process';

/** The process IDs of the servers that have been started. */
export const serverPids = [];

/** Resolves with the match when the server's output matches `readyPattern`. */
export function startServer(program, flags, readyPattern) {
  const server = spawn(program, flags, { stdio: ['ignore', 'pipe', 'pipe'] });
  serverPids.push(server.pid);
  process.on('exit', () => server.kill('SIGKILL'));
  return new Promise((resolve, reject) => {
    let output = '';
    const read = (text) => {
      output += text;
      const match = readyPattern.exec(output);
      if (match !== null) resolve(match);
    };
    server.stdout.on('data', read);
    server.stderr.on('data', read);
    server.on('error', reject);
    server.on('close', () => {
      reject(new Error(`${program} did not start: ${output.trim().split('\n').at(-1)}`));
    });
  });
}
