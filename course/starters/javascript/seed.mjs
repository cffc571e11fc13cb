// The seed. ASSIGNMENT.md says what it must do.
import { createServer } from 'node:net';
import { parseArgs } from 'node:util';

const { values: options } = parseArgs({
  options: {
    port: { type: 'string' },
    config: { type: 'string', default: 'config.txt' },
  },
});

const server = createServer((connection) => {
  // Stage 2 begins here: read lines from the connection, and answer them.
  connection.destroy();
});
server.listen(Number(options.port), '127.0.0.1');
