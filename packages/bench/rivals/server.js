// Starts the server of a broker, which ends with this process.
import { spawn } from 'node:child_process';

/** Resolves with the match when the server's output matches `readyPattern`. */
export function startServer(program, flags, readyPattern) {
  const server = spawn(program, flags, { stdio: ['ignore', 'pipe', 'pipe'] });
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
