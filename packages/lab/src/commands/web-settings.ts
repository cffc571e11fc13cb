/** Serving the page of a network, for `lab watch` and `lab start --web`. */
import { isLoopbackIp, portMax } from '@hearsay/common/address';
import { failure, type Result } from '@hearsay/common/result';
import { integer, ip } from '@hearsay/runtime/cli/option-values';
import { setting, type Values } from '@hearsay/runtime/cli/settings';
import type { OpenedFolder } from '@hearsay/web/read/open-folder';
import type { WebServer } from '@hearsay/web/server';

/** Not `--host` and `--port`: their environment variables are often set for nodes. */
export const webSettings = {
  webHost: setting({
    flag: '--web-host',
    value: 'IP',
    meaning: 'address that the page is served on; it has no password',
    parse: ip,
    fallback: '127.0.0.1',
    fallbackText: '127.0.0.1',
  }),
  webPort: setting<number | undefined>({
    flag: '--web-port',
    value: 'PORT',
    meaning: 'port of the page; 0: any free port',
    parse: integer({ min: 0, max: portMax, example: 8_080 }),
    fallback: undefined,
    fallbackText: '4680, or any free port if that is taken',
  }),
} as const;

export type WebValues = Values<typeof webSettings>;

/** The error is a sentence with the remedy. */
export async function servePage(
  folder: OpenedFolder,
  { webHost, webPort }: WebValues,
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
