/** How a user gets a key that works, for the end of an error. */
import { typedCommand } from '../process/typed-command.js';

export const keygenHint = () => `create a pair with ${typedCommand('peer keygen')}`;

/** For `--ca`. Every authority signs RSA keys, and every TLS library can use them. */
export const signingRequestHint =
  'create a key with `openssl req -newkey rsa:3072 -nodes -subj /CN=node -keyout new.key ' +
  '-out new.csr`, and have your certificate authority sign new.csr';
