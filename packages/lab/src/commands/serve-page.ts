/** Serving the page of a network, for `lab watch` and `lab start --web`. */

import { isLoopbackIp, portMax } from '@hearsay/common/address';
import { count, option, unset, type Values } from '@hearsay/common/options/builders';
import { ip } from '@hearsay/common/options/parsers';
import { failure, type Result } from '@hearsay/common/result';
import type { OpenedFolder } from '@hearsay/web/read/open-folder';
import type { WebServer } from '@hearsay/web/server';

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

/** The error is a sentence with the remedy. */
export async function servePage(
  folder: OpenedFolder,
  { webHost, webPort }: Values<typeof webOptions>,
): Promise<Result<WebServer, string>> {
  const { serve } = await import('@hearsay/web/server');
  const served = await serve(folder, { ip: webHost, port: webPort });
  if (served.ok) {
    if (!isLoopbackIp(webHost))
      process.stderr.write(`lab: every machine that reaches ${webHost} can read these logs\n`);
    return served;
  }
  const reasons: Readonly<Record<string, string>> = {
    EADDRINUSE: `port ${webPort} is taken: choose another --web-port`,
    EACCES: `port ${webPort} needs root rights: choose a --web-port from 1024 on`,
    EADDRNOTAVAIL: `${webHost} is not an address of this machine: choose another --web-host`,
  };
  return failure(reasons[served.error] ?? `cannot serve the page on ${webHost} (${served.error})`);
}
