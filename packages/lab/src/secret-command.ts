/** The `hearsay secret` command: prints a new secret for a closed network. */
import { command } from '@hearsay/runtime/cli/command';
import { newSecret } from '@hearsay/runtime/keys/secrets';

const program = {
  name: 'hearsay secret',
  summary:
    'Prints a new secret of 32 random bytes in hexadecimal digits. ' +
    'Peers and seeds that have a secret admit only nodes that have it too.',
  examples: {
    'hearsay secret > hearsay.secret': 'a file for --secret-file',
    'hearsay secret >> hearsay.secret': 'a second secret, to replace the first one later',
  },
  options: {},
};

export const secretCommand = command(program, async (_, cli) => {
  cli.print([newSecret()]);
  return 0;
});
