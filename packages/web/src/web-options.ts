/** The options of `lab watch` and `lab start --web` that say where the page is served. */
import { portMax } from '@hearsay/common/address';
import { count, option, unset } from '@hearsay/common/options/builders';
import { ip } from '@hearsay/common/options/parsers';

/** These are not `--host` and `--port`, whose environment variables are often set for nodes. */
export const webOptions = {
  webHost: option('--web-host IP', '127.0.0.1', ip, {
    help: 'address that the page is served on; it has no password',
  }),
  webPort: count(
    '--web-port PORT',
    unset('4680, or any free port if that is taken'),
    [0, portMax, 8_080],
    {
      help: 'port of the page; 0: any free port',
    },
  ),
};
