// The peer. ASSIGNMENT.md says what it must do.
import { parseArgs } from 'node:util';

const { values: options } = parseArgs({
  options: {
    port: { type: 'string' },
    config: { type: 'string', default: 'config.txt' },
    'gossip-interval': { type: 'string', default: '5' },
    'liveness-interval': { type: 'string', default: '13' },
  },
});

// Your peer begins here: listen, read the config file, and register.
console.log(`The peer for port ${options.port} is not written yet.`);
